import { describe, expect, it } from "vitest";
import { bundledUiFiles } from "../../src/http/server/ui-files.ts";

describe("a dashboard that is part of the program", () => {
  const files = bundledUiFiles({ "index.html": "<p>Zürich</p>", "dashboard.js": "start()" });

  it.each([
    ["", "<p>Zürich</p>", "text/html; charset=utf-8"],
    ["dashboard.js", "start()", "text/javascript; charset=utf-8"],
  ])("answers %j", (path, text, type) => {
    const response = files?.get(path);

    expect(response?.body).toEqual(Buffer.from(text));
    expect(response?.headers?.["content-type"]).toBe(type);
  });

  it("is not there in the sources", () => {
    expect(bundledUiFiles()).toBeUndefined();
  });
});

import { describe, expect, it } from "vitest";
import { bundledUiFiles } from "../../../src/http/server/ui-files.ts";

describe("the bundled dashboard", () => {
  const files = bundledUiFiles({ "index.html": "<p>Zürich</p>", "dashboard.js": "start()" });

  it.each([
    ["", "<p>Zürich</p>", "text/html; charset=utf-8"],
    ["dashboard.js", "start()", "text/javascript; charset=utf-8"],
  ])("serves %j", (path, text, type) => {
    const response = files?.get(path);

    expect(response?.body).toEqual(Buffer.from(text));
    expect(response?.headers?.["content-type"]).toBe(type);
  });

  it("is absent when running from source", () => {
    expect(bundledUiFiles()).toBeUndefined();
  });
});

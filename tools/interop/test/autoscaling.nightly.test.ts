import { afterAll, describe, it } from "vitest";
import { programOnPath } from "../src/programs.ts";
import { closeGroup, runChurn } from "./autoscaling/scaling-group.ts";

afterAll(closeGroup);

describe.skipIf(programOnPath("prometheus") === undefined)("an autoscaling group", () => {
  it("stops no deployment with 200 machines, and leaves no alert", { timeout: 900_000 }, () =>
    runChurn(200),
  );
});

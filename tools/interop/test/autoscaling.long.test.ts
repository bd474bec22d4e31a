import { afterAll, describe, it } from "vitest";
import { programOnPath } from "../src/programs.ts";
import { closeGroup, runChurn } from "./autoscaling/scaling-group.ts";

afterAll(closeGroup);

describe.skipIf(programOnPath("prometheus") === undefined)("an autoscaling group", () => {
  it("stops no deployment with 16 machines, and leaves no alert", { timeout: 200_000 }, () =>
    runChurn(16),
  );
});

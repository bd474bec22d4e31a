import { afterAll, describe, it } from "vitest";
import { programOnPath } from "@x/test-support/programs";
import { closeGroup, runChurn } from "./autoscaling/scaling-group.ts";

afterAll(closeGroup);

describe.skipIf(programOnPath("prometheus") === undefined)("an autoscaling group", () => {
  it(
    "completes all deployments and clears all alerts as 16 machines churn",
    { timeout: 200_000 },
    () => runChurn(16),
  );
});

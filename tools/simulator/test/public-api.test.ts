import { expect, it } from "vitest";
import * as api from "@x/simulator";

it("exports exactly the documented API", () => {
  expect(Object.keys(api).toSorted()).toEqual([
    "Campaign",
    "Outage",
    "SeededRandom",
    "Simulation",
    "SimulationError",
    "TimedEvent",
    "Timeline",
    "Traffic",
    "VirtualClock",
    "fingerprint",
    "injectFaults",
    "latencySampler",
    "planEndMs",
    "randomFaults",
    "seeds",
    "smallestFailing",
    "textOf",
  ]);
});

import { describe, expect, it } from "vitest";
import type { VivaldiOptions } from "@x/vivaldi";
import { CoordinateClient, defaultVivaldiOptions, referenceVivaldiOptions } from "@x/vivaldi";

const random = (): number => 0.3;

/** The valid range of each numeric option. */
const BOUNDS: readonly (readonly [path: string, least: number, most: number])[] = [
  ["dimensionality", 1, 64],
  ["errorMax", 0, 1_000],
  ["errorGain", 0, 1],
  ["positionGain", 0, 1],
  ["adjustmentWindowSize", 0, 65_536],
  ["heightMinSeconds", 0, 1],
  ["latencyFilterSize", 1, 64],
  ["gravityRho", 0, Number.MAX_VALUE],
  ["trackedMembersLimit", 1, 16_777_216],
  ["defence.coordinateBoundSeconds", 0.001, 1e6],
  ["defence.errorMin", 0, 1.5],
  ["defence.restoredErrorMin", 0, 1.5],
  ["refinement.memorySize", 1, 65_536],
  ["refinement.replaysPerObservation", 0, 65_536],
  ["refinement.replayGain", 0, 1],
  ["refinement.gainBoost", 0, 1],
  ["refinement.settledError", 0, 1_000],
  ["refinement.heightShare", 0, 1],
  ["refinement.sampleErrorMax", 0, 1_000],
  ["refinement.outlierFactor", 0, 1e6],
  ["refinement.forceLimitRtts", 0, 1e6],
  ["refinement.adjustmentPrior", 0, 65_536],
];

/** The options that must be greater than 0, although `BOUNDS` lists 0 as their lower bound. */
const OPEN: ReadonlySet<string> = new Set([
  "errorMax",
  "errorGain",
  "positionGain",
  "gravityRho",
  "defence.errorMin",
  "refinement.sampleErrorMax",
  "refinement.outlierFactor",
  "refinement.forceLimitRtts",
]);

/**
 * Returns the default options with the option at `path` set to `value`. For a low `errorMax`, it
 * also lowers `errorMin` and `restoredErrorMin`, which must not exceed `errorMax`.
 */
function withOption(path: string, value: number): VivaldiOptions {
  const [outer = "", inner] = path.split(".");
  const { defence } = defaultVivaldiOptions;
  if (path === "errorMax" && defence !== undefined && value > 0 && value < 0.5) {
    const low = { ...defence, errorMin: value, restoredErrorMin: value };
    return { ...defaultVivaldiOptions, errorMax: value, defence: low };
  }
  const group = defaultVivaldiOptions[outer as keyof VivaldiOptions];
  const replaced =
    inner === undefined || typeof group !== "object" ? value : { ...group, [inner]: value };
  return { ...defaultVivaldiOptions, [outer]: replaced };
}

describe("VivaldiOptions", () => {
  it("referenceVivaldiOptions matches HashiCorp Serf (coordinates specification §1)", () => {
    expect(referenceVivaldiOptions).toEqual({
      dimensionality: 8,
      errorMax: 1.5,
      errorGain: 0.25,
      positionGain: 0.25,
      adjustmentWindowSize: 20,
      heightMinSeconds: 0.00001,
      latencyFilterSize: 3,
      latencyFilterEvenMedian: "upper",
      gravityRho: 150,
      trackedMembersLimit: 65_536,
    });
  });

  it("defaults to the 8 dimensions that Serf requires", () => {
    expect(defaultVivaldiOptions.dimensionality).toBe(8);
    expect(defaultVivaldiOptions.latencyFilterEvenMedian).toBe("lower");
  });

  it.each([
    [{ dimensionality: 0 }, "dimensionality must be an integer from 1 to 64, got 0"],
    [{ dimensionality: 2.5 }, "dimensionality must be an integer from 1 to 64, got 2.5"],
    [{ errorGain: 0 }, "errorGain must be a number > 0 and <= 1, got 0"],
    [{ positionGain: NaN }, "positionGain must be a number > 0 and <= 1, got NaN"],
    [
      { adjustmentWindowSize: -1 },
      "adjustmentWindowSize must be an integer from 0 to 65536, got -1",
    ],
    [{ heightMinSeconds: -1 }, "heightMinSeconds must be a number >= 0 and <= 1, got -1"],
    [{ latencyFilterSize: 0 }, "latencyFilterSize must be an integer from 1 to 64, got 0"],
    [
      { trackedMembersLimit: 0 },
      "trackedMembersLimit must be an integer from 1 to 16777216, got 0",
    ],
  ])("names an invalid option in the error: %o", (change, message) => {
    const create = (): unknown =>
      new CoordinateClient({ ...defaultVivaldiOptions, ...change }, random);

    expect(create).toThrow(new RangeError(message));
  });

  it.each(BOUNDS)(
    "accepts %s at its bounds and rejects values beyond them",
    (path, least, most) => {
      const create = (value: number) => (): unknown =>
        new CoordinateClient(withOption(path, value), random);
      const isOpen = least === 0 && OPEN.has(path);
      const below = isOpen ? 0 : least - 1;

      expect(create(isOpen ? Number.MIN_VALUE : least)).not.toThrow();
      expect(create(most)).not.toThrow();
      expect(create(below)).toThrow(new RegExp(`^${path} must be an? .*, got ${below}$`));
      if (most < Number.MAX_VALUE) {
        expect(create(most + 1)).toThrow(new RegExp(`^${path} must be an? .*, got ${most + 1}$`));
      } else {
        expect(create(Infinity)).toThrow(new RegExp(`^${path} must be an? .*, got Infinity$`));
      }
    },
  );

  it("reports the full path of an invalid nested option", () => {
    const { defence, refinement } = defaultVivaldiOptions;
    if (defence === undefined || refinement === undefined) expect.fail("both are on by default");
    const withErrorMin = { ...defaultVivaldiOptions, defence: { ...defence, errorMin: 0 } };
    const withMemory = {
      ...defaultVivaldiOptions,
      refinement: { ...refinement, memorySize: 0 },
    };

    expect(() => new CoordinateClient(withErrorMin, random)).toThrow(
      new RangeError("defence.errorMin must be a number > 0 and <= 1.5, got 0"),
    );
    expect(() => new CoordinateClient(withMemory, random)).toThrow(
      new RangeError("refinement.memorySize must be an integer from 1 to 65536, got 0"),
    );
  });

  it("freezes the presets", () => {
    expect(Object.isFrozen(defaultVivaldiOptions)).toBe(true);
    expect(Object.isFrozen(defaultVivaldiOptions.defence)).toBe(true);
    expect(Object.isFrozen(defaultVivaldiOptions.refinement)).toBe(true);
    expect(Object.isFrozen(referenceVivaldiOptions)).toBe(true);
  });
});

/** `serf doctor` beside every fault of `doctor-scenes.ts`, with the remedy of each host that has one. */
import { describe, expect, it } from "vitest";
import type { Play } from "../src/doctor-play.ts";
import { scenes } from "../src/doctor-scenes.ts";
import { canPlay, expected, play, PLAY_LIMIT_MS } from "./doctor-plays.ts";

/** From there, a remedy cannot know the firewall, keyring file or new address of the sick host. */
const ONLY_BY_SICK = new Set([
  "wrong keyring",
  "vanished address",
  "cut off",
  "nothing to or from the seed",
]);

/** The scene, and each host whose remedy is typed. */
function plays(names: readonly string[]): (readonly [string, Play["by"]])[] {
  return names.flatMap((scene) =>
    (["sick", "seed"] as const)
      .filter((by) => (scene === "healthy" ? by === "sick" : expected[scene]?.[by]?.length))
      .filter((by) => by === "sick" || !ONLY_BY_SICK.has(scene))
      .map((by) => [scene, by] as const),
  );
}

const SETUPS: readonly (readonly [string, Pick<Play, "theirs" | "isIpv6">, readonly string[]])[] = [
  ["our agents", {}, Object.keys(scenes)],
  [
    "IPv6",
    { isIpv6: true },
    [
      "healthy",
      "no UDP in",
      "MTU 1280",
      "MTU 1100, repaired",
      "wrong key",
      "wrong address",
      "agent killed",
    ],
  ],
  [
    "our agent among HashiCorp's",
    { theirs: ["seed", "other"] },
    ["healthy", "no UDP out", "wrong key", "back with a wrong key"],
  ],
  [
    "HashiCorp's agents among ours",
    { theirs: ["other", "sick"] },
    ["healthy", "MTU 900", "paused", "agent killed"],
  ],
  [
    "HashiCorp's agents",
    { theirs: ["seed", "other", "sick"] },
    [
      "healthy",
      "no UDP in",
      "MTU 900",
      "wrong keyring",
      "seed restarted",
      "vanished address",
      "few open files",
    ],
  ],
];

it("expects something of every scene", () => {
  expect(Object.keys(expected).sort()).toEqual(Object.keys(scenes).sort());
});

describe.skipIf(!canPlay()).each(SETUPS)("serf doctor with %s", (_, setup, names) => {
  it.concurrent.for(plays(names))(
    "names the cause once on each host: %s, with the remedy of %s",
    { timeout: PLAY_LIMIT_MS },
    async ([scene, by], context) => {
      context.expect(await play(scene, by, setup)).toEqual(expected[scene]);
    },
  );
});

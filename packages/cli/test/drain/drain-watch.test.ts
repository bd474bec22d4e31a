import { Catalogue, type DrainTarget, startDrain } from "@x/services";
import { describe, expect, it } from "vitest";
import { watchDrain } from "../../src/drain/drain-watch.ts";

const WEB = { "service.web": "80:passing" };

/**
 * Starts watching a drain on a member with the tags `first`, then gives the member each set of tags
 * in `later`.
 *
 * @returns whether the watcher reports that the drain has ended.
 */
function hasEnded(
  target: DrainTarget,
  first: Record<string, string>,
  ...later: Record<string, string>[]
): boolean {
  const catalogue = new Catalogue();
  const show = (tags: Record<string, string>): void =>
    catalogue.update({ self: "a", members: [{ name: "a", status: "alive", tags }] }, 0);
  show(first);
  const result = watchDrain(catalogue, target);
  for (const tags of later) show(tags);
  return result() < Infinity;
}

describe.each<DrainTarget>([{}, { service: "web" }, { id: "web" }])(
  "watching the drain of %j",
  (target) => {
    const drained = { ...WEB, ...startDrain({ service: target.service ?? target.id }).set };

    it("does not report an active drain as ended, even if it appears late", () => {
      expect(hasEnded(target, drained, { ...drained, zone: "a" })).toBe(false);
      expect(hasEnded(target, WEB, { ...WEB, zone: "a" }, drained)).toBe(false);
    });

    it("reports an end, even if the drain has started again", () => {
      expect(hasEnded(target, WEB)).toBe(true);
      expect(hasEnded(target, drained, WEB)).toBe(true);
      expect(hasEnded(target, drained, WEB, drained)).toBe(true);
    });
  },
);

it("does not treat deregistration as the end of a drain", () => {
  const drained = { ...WEB, ...startDrain({ service: "web" }).set };

  expect(hasEnded({ id: "web" }, drained, {})).toBe(false);
});

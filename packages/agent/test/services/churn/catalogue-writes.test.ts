import { expect, it } from "vitest";
import { Fleet } from "./fleet.ts";

it("the catalogue file omits members that have left, and is not rewritten when they are reaped", async () => {
  await using fleet = new Fleet(1);
  fleet.seeds = ["seed"];
  const start = (name: string) => fleet.start(name, name);
  const [seed, left, failed] = [await start("seed"), await start("left"), await start("failed")];
  await fleet.converge(60_000);
  await fleet.stop(left, "leave");
  await fleet.stop(failed, "crash");
  await fleet.network.advance(600_000);
  const saved = () =>
    [...seed.catalogue.parts()].flatMap(({ members }) => members.map(({ member }) => member.name));
  expect(saved()).toEqual(["failed"]);
  const { catalogueBytes } = fleet.cost;

  await fleet.network.until(seed.serf.forceLeave("left", { prune: true }));
  await fleet.network.advance(10_000);

  expect(seed.serf.member("left")).toBeUndefined();
  expect(fleet.cost.catalogueBytes).toBe(catalogueBytes);
});

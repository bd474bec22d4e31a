import { followedServices } from "@x/services/node/internal";
import { expect, it } from "vitest";
import { webCatalogue } from "../support/listed-services.ts";

const SOURCE = { rtts: async () => [undefined, 9, 2], close: async () => {} };

it("sorts instances by round-trip time, with unknown times last", async () => {
  const services = followedServices(webCatalogue([{}, {}, {}]), SOURCE);

  expect((await services.nearest("web")).map(({ port }) => port)).toEqual([3, 2, 1]);
  expect(await services.nearest("unknown")).toEqual([]);
});

it("merges changes for a slow consumer, and ends a pending read on close", async () => {
  const catalogue = webCatalogue([{}, {}]);
  const services = followedServices(catalogue, SOURCE);
  const changes = services.changes()[Symbol.asyncIterator]();

  for (const name of ["web-1", "web-2"]) catalogue.update({ removed: [name] }, 0);
  expect((await changes.next()).value).toEqual({
    services: new Set(["web"]),
    members: new Set(["web-1", "web-2"]),
  });

  const pending = changes.next();
  await services.close();
  expect((await pending).done).toBe(true);
});

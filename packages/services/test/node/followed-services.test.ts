import { followedServices } from "../../src/node/followed-services.ts";
import { expect, it, onTestFinished, vi } from "vitest";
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

it.each([0, 1])("unsubscribes on return() with %i pending reads", async (length) => {
  const catalogue = webCatalogue([{}]);
  const unsubscribe = vi.fn<() => void>();
  vi.spyOn(catalogue, "subscribe").mockReturnValue(unsubscribe);
  const changes = followedServices(catalogue, SOURCE).changes()[Symbol.asyncIterator]();
  const reads = Array.from({ length }, () => changes.next());

  const results = await Promise.all([...reads, changes.return?.()]);

  expect(results.every((result) => result?.done)).toBe(true);
  expect(unsubscribe).toHaveBeenCalled();
});

it("allows many consumers of changes without a listener warning", () => {
  const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => emitWarning.mockRestore());
  const services = followedServices(webCatalogue([]), SOURCE);

  for (let count = 0; count < 20; count += 1) services.changes();

  expect(emitWarning).not.toHaveBeenCalled();
});

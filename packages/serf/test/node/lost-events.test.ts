import { expect, it } from "vitest";
import { createTestNetwork } from "@x/serf/testing";

it("the events-lost metric counts each event dropped for a slow consumer of `events()`", async () => {
  await using network = createTestNetwork();
  let lostCount = 0;
  const [serf] = await network.startCluster(["web-1"], {
    onMeasure(quantity, value) {
      if (quantity === "events-lost") lostCount += value;
    },
  });
  for (const bufferLimit of [2, 4, 100]) serf.events({ bufferLimit });

  for (let count = 0; count < 5; count += 1) serf.userEvent("deploy", `v${count}`);

  expect(lostCount).toBe(3 + 1);
});

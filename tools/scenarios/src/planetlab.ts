/** The PlanetLab data set: measured round-trip times in ms between 490 hosts worldwide. */
import { planetLabMatrix } from "../../../packages/vivaldi/test/support/latency-matrices.ts";

export function planetlabRttMs(): readonly (readonly number[])[] {
  const { rttSeconds, size } = planetLabMatrix();
  return Array.from({ length: size }, (_, source) =>
    Array.from({ length: size }, (_, target) => (rttSeconds[source * size + target] ?? 0) * 1_000),
  );
}

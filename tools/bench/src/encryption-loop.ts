/**
 * Prints the mean time to encrypt and to decrypt a full packet, in microseconds, as JSON. The keys
 * are the names of the equivalent Go benchmarks.
 */
import { Keyring } from "../../../packages/swim/src/keyring.ts";
import { hedgedAead } from "../../../packages/swim/src/node/runtime/aes-gcm.ts";
import { fillRandom } from "../../../packages/swim/src/node/runtime/random-pool.ts";
import {
  openPacket,
  type PacketSettings,
  sealPacket,
} from "../../../packages/swim/src/wire/packet.ts";
import { defaultWireLimits } from "../../../packages/swim/src/wire/wire-limits.ts";

const WARM_UP_COUNT = 10_000;
const COUNT = 30_000;

function meanMicroseconds(operation: () => unknown): number {
  for (let index = 0; index < WARM_UP_COUNT; index += 1) operation();
  const startMs = performance.now();
  for (let index = 0; index < COUNT; index += 1) operation();
  return ((performance.now() - startMs) * 1_000) / COUNT;
}

const settings: PacketSettings = {
  label: new Uint8Array(),
  skipInboundLabelCheck: false,
  keyring: Keyring.create([], new Uint8Array(32).fill(1)),
  verifyIncoming: true,
  verifyOutgoing: true,
  protocolVersion: 2,
  aead: hedgedAead,
  fillRandom,
  limits: defaultWireLimits,
};
const parts = [new Uint8Array(1_400).fill(8)];
const seal = (): Uint8Array => sealPacket(parts, settings, { compress: false, checksum: false });
const packet = seal();
const sink = {
  handleMessage: (): void => {},
  handleRejected: (error: Error): void => {
    throw error;
  },
};

console.log(
  JSON.stringify({
    Seal1400: meanMicroseconds(seal),
    Open1400: meanMicroseconds(() => openPacket(packet, settings, sink)),
  }),
);

/**
 * Rules for well-formed messages that the codec of the reference does not check.
 *
 * They refuse messages that could do harm: a name that is too long for a ping, an address that reaches many
 * machines, an incomplete list of versions. They never refuse a message from a normally configured member
 * of the reference. Which networks and protocol versions are allowed is decided elsewhere.
 *
 * Source: wire specification §13, the checks a careful implementation adds.
 */
import { WireError } from "./errors.ts";
import { isMemberAddress } from "./ip.ts";
import {
  WireState,
  type AliveMessage,
  type DatagramMessage,
  type PushPullNode,
} from "./message.ts";
import { nameByteLength } from "./utf8.ts";
import type { WireLimits } from "./wire-limits.ts";

/** How many entries of a version list are used. More are ignored. Source: wire specification §10.6. */
const VERSION_COUNT = 6;

/** @throws {WireError} `invalid-field`, or `too-large` for a name or metadata above its limit. */
export function checkMessage(message: DatagramMessage, limits: WireLimits): void {
  switch (message.kind) {
    case "alive":
      checkAlive(message, limits);
      return;
    case "suspect":
    case "dead":
      checkName(message.node, limits);
      checkNameLength(message.from, limits);
      return;
    case "indirect-ping":
      if (!isMemberAddress(message.target))
        throw invalid("an indirect ping has an invalid target address");
      checkNameLength(message.node, limits);
      checkNameLength(message.sourceNode ?? "", limits);
      return;
    case "ping":
      checkNameLength(message.node, limits);
      checkNameLength(message.sourceNode ?? "", limits);
      return;
    case "ack":
    case "nack":
    case "user":
      return;
  }
}

/** The same for a record of a push/pull. @throws {WireError} as `checkMessage`. */
export function checkPushPullNode(node: PushPullNode, limits: WireLimits): void {
  checkName(node.name, limits);
  if (!isMemberAddress(node.address)) throw invalid("a member advertises an invalid address");
  checkMetaLength(node.meta, limits);
  checkVersions(node.versions);
  if (node.state < WireState.alive || node.state > WireState.left) {
    throw invalid("a member has an unknown state");
  }
  if (node.state === WireState.alive) checkIncarnation(node.incarnation);
}

function checkAlive(message: AliveMessage, limits: WireLimits): void {
  checkName(message.node, limits);
  if (!isMemberAddress(message.address)) {
    throw invalid("a member advertises an invalid address");
  }
  checkMetaLength(message.meta, limits);
  checkVersions(message.versions);
  checkIncarnation(message.incarnation);
}

/** Members begin with incarnation 1, so no correct alive claim has 0. */
function checkIncarnation(incarnation: number): void {
  if (incarnation === 0) throw invalid("a member claims to be alive with incarnation 0");
}

function checkName(name: string, limits: WireLimits): void {
  if (name === "") throw invalid("a member has no name");
  checkNameLength(name, limits);
}

function checkNameLength(name: string, limits: WireLimits): void {
  // A UTF-16 unit has at most three bytes, so the bytes of short names need not be counted.
  if (name.length * 3 > limits.nameBytes && nameByteLength(name) > limits.nameBytes) {
    throw new WireError("too-large", `a name has more than ${limits.nameBytes} bytes`);
  }
}

function checkMetaLength(meta: Uint8Array, limits: WireLimits): void {
  if (meta.length > limits.metaBytes) {
    throw new WireError("too-large", `metadata has more than ${limits.metaBytes} bytes`);
  }
}

function checkVersions(versions: Uint8Array): void {
  if (versions.length === 0) return;
  if (versions.length < VERSION_COUNT) throw invalid("a version list has fewer than six entries");
  const [min = 0, max = 0, current = 0] = versions;
  if (min > current || current > max)
    throw invalid("a member's protocol version is outside its own supported range");
}

function invalid(message: string): WireError {
  return new WireError("invalid-field", message);
}

/** The RPC port. Each input follows a handshake and authentication on a new connection. */
import { encode } from "@msgpack/msgpack";
import type { SeededRandom } from "@x/simulator";
import { allTargets } from "../fuzz/all-targets.ts";
import { latin1 } from "./canonical.ts";
import { ClusterView, connectToAgent, gossipSettings } from "./cluster-view.ts";
import { exchange } from "./sockets.ts";
import { NAME, PORTS, TOKEN } from "./subject-agent.ts";
import type { Surface, Treatment } from "./surface.ts";

const NUMBERS = [0, 1, -1, 255, 2 ** 31, 2 ** 32, 2 ** 53 - 1, 2n ** 63n, 2n ** 64n - 1n, 0.5];
const WORDS = ["", "role", "web", "wéb", "\u{1f680}", "__proto__", "0", "x".repeat(300)];
const EXPRESSIONS = ["", NAME, "s.{2}f|web", "\\pL+", "(?i)WEB", "(a*)*b", "[", "x{1001}"];

/** Matches a command name, but not a longer name that ends with it, such as `member-join`. */
const named = (names: string): RegExp => new RegExp(`(?<![a-z-])(${names})`);
const SKIPPED = named("leave|join|doctor");
const TIMED = named("stream|monitor|query|stats|catalogue|register|drain|[a-z]+-key");

const pack = (...values: readonly unknown[]): Buffer =>
  Buffer.concat(values.map((value) => encode(value, { useBigInt64: true })));
const PREAMBLE = pack(
  { Command: "handshake", Seq: 0 },
  { Version: 1 },
  { Command: "auth", Seq: 0 },
  { AuthKey: TOKEN },
);

function requests(random: SeededRandom): readonly Uint8Array[] {
  const word = (): string => random.pick(WORDS);
  const expression = (): string => random.pick(EXPRESSIONS);
  const bodies = {
    event: { Name: word(), Payload: Buffer.from(word()), Coalesce: random.chance(0.5) },
    tags: { Tags: { [word()]: word() }, DeleteTags: [word()] },
    members: undefined,
    "members-filtered": { Name: expression(), Status: "", Tags: { role: expression() } },
    "get-coordinate": { Node: random.pick([NAME, word()]) },
    "force-leave": { Node: word(), Prune: false },
    respond: { ID: random.pick(NUMBERS), Payload: Buffer.from(word()) },
    stop: { Stop: random.pick(NUMBERS) },
    heartbeat: { ID: word(), Check: "", State: random.pick(["passing", word()]), Output: word() },
    readiness: undefined,
    [word()]: undefined,
  };
  return Object.entries(bodies).map(([Command, body]) =>
    pack({ Command, Seq: random.pick(NUMBERS) }, ...(body === undefined ? [] : [body])),
  );
}

function treatmentOf(bytes: Uint8Array): Treatment {
  const text = latin1(bytes);
  if (SKIPPED.test(text)) return "skip";
  // The agent runs the commands of a connection concurrently.
  const isPipelined = text.split(/Command/i).length > 2;
  return isPipelined || TIMED.test(text) ? "timed" : "write";
}

export function rpcSurface(): Surface {
  const { enlarge, recorded } = allTargets["rpc-request"];
  const corpus = recorded();
  const request = (bytes: Uint8Array, ending: "half-close" | "abandon") =>
    exchange(PORTS.rpc, Buffer.concat([PREAMBLE, bytes]), ending);
  return {
    isEncrypted: true,
    families: [requests, requests, () => corpus],
    enlarge,
    success: /Members.*role.web/,
    treatmentOf,
    async open() {
      const view = new ClusterView(await connectToAgent(), gossipSettings(true));
      return {
        send: (bytes) => request(bytes, "abandon"),
        async observe(bytes) {
          const responses = await request(bytes, "half-close");
          return { responses, changes: await view.changes() };
        },
      };
    },
  };
}

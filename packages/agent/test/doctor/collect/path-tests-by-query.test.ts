import { expect, it } from "vitest";
import { queryPaths } from "../../../src/doctor/collect/path-tests-by-query.ts";
import type { TcpOutcome } from "../../../src/doctor/facts/doctor-facts.ts";

const KEY_ERROR = "No installed keys could decrypt the message";
const udpFrom = (port: number) => `Decrypt packet failed: ${KEY_ERROR} from=10.0.0.2:${port}`;
const TCP_INBOUND = `failed to receive: ${KEY_ERROR} from=10.0.0.2:51234`;

it.each<[string, TcpOutcome, "alone" | "with a neighbour", "key" | undefined]>([
  [udpFrom(7946), "answers", "with a neighbour", "key"],
  [`Failed to join 10.0.0.2:7946: ${KEY_ERROR}`, "untried", "with a neighbour", "key"],
  [TCP_INBOUND, "answers", "alone", "key"],
  [TCP_INBOUND, "refused", "alone", undefined],
  [TCP_INBOUND, "untried", "alone", undefined],
  [TCP_INBOUND, "answers", "with a neighbour", undefined],
  [udpFrom(7947), "answers", "alone", undefined],
  [udpFrom(7947), "untried", "with a neighbour", undefined],
])(
  "after %j, a failed member (TCP: %s, %s) has the refusal %s",
  async (line, tcp, company, refusal) => {
    const self = { name: "self", address: "10.0.0.1", port: 7946, status: "alive", tags: {} };
    const failed = { ...self, name: "failed", address: "10.0.0.2", status: "failed" };
    const neighbours = company === "alone" ? [] : [{ ...failed, name: "neighbour", port: 7947 }];
    const agent = {
      log: () => [`2026/01/01 00:00:00 [ERR] memberlist: ${line}`],
      sendQuery: () => expect.unreachable("the only live member has acked"),
    };

    const { paths } = await queryPaths(agent, {
      self,
      members: [self, failed, ...neighbours],
      targets: [failed],
      gossipAcks: Promise.resolve(new Map([["self", { delayMs: 1, isOnTime: true }]])),
      contacts: Promise.resolve(new Map([["failed", tcp]])),
    });

    expect(paths.get("failed")?.refusal).toBe(refusal);
  },
);

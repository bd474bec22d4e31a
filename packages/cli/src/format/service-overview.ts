/** The services at the top of `serf top`, with the instances that do not pass. */
import {
  type AddressedMember,
  type AskCluster,
  fetchCheckOutputs,
  type Service,
  type ServiceInstance,
  serviceJson,
} from "@x/agent/services";
import type { Terminal } from "../terminal.ts";
import { formatColumns } from "./columns.ts";
import { paint } from "./live-lines.ts";
import { instanceCells, lineText, usableText } from "./service-line.ts";

/** So many instances are listed, since the members need room too. */
const INSTANCE_COUNT = 8;
/** A query is gossiped to all members, so outputs are not fetched for every screen. */
const OUTPUT_AGE_MS = 10_000;

/** Remembers the outputs of checks between two screens. */
export class ServiceOverview {
  readonly #ask: AskCluster;
  #fetched: { key: string; atMs: number; outputs: readonly (string | undefined)[] } | undefined;

  constructor(ask: AskCluster) {
    this.#ask = ask;
  }

  /** @returns no lines for a cluster without services. */
  async lines(
    services: readonly Service<AddressedMember>[],
    terminal: Terminal,
  ): Promise<readonly string[]> {
    if (services.length === 0) return [];
    const troubled = services
      .flatMap(({ instances }) => instances)
      .filter(({ state }) => state !== "passing" && state !== "left")
      // The table of members shows failed ones anyway.
      .sort((left, right) => Number(left.state === "failed") - Number(right.state === "failed"));
    const instances = troubled.slice(0, INSTANCE_COUNT);
    const outputs = await this.#outputs(instances);
    const rows = serviceJson({ name: "", instances, usableCount: 0 }, outputs).instances.map(
      (each, index) => [lineText(instances[index]?.service ?? "")].concat(instanceCells(each)),
    );
    const counts = services.map((service) => {
      const colour = service.usableCount > 0 ? "good" : "bad";
      return paint(terminal, colour, `${lineText(service.name)} ${usableText(service)}`);
    });
    const moreCount = troubled.length - instances.length;
    return [
      `Services ${counts.join(", ")}`,
      ...[
        ...(rows.length === 0 ? [] : formatColumns(rows).split("\n")),
        ...(moreCount === 0 ? [] : [`and ${moreCount} more: serf services NAME`]),
      ].map((line) => `         ${paint(terminal, "bad", line)}`),
    ];
  }

  async #outputs(instances: readonly ServiceInstance[]): Promise<Map<ServiceInstance, string>> {
    const key = JSON.stringify(
      instances.map((each) => [each.service, each.member.name, each.check]),
    );
    if (this.#fetched?.key !== key || performance.now() - this.#fetched.atMs > OUTPUT_AGE_MS) {
      const found = await fetchCheckOutputs(instances, this.#ask);
      const outputs = instances.map((each) => found.get(each));
      this.#fetched = { key, atMs: performance.now(), outputs };
    }
    const { outputs } = this.#fetched;
    return new Map(
      instances.flatMap((each, index) => {
        const output = outputs[index];
        return output === undefined ? [] : [[each, output] as const];
      }),
    );
  }
}

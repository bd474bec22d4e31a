/**
 * The README's two reasons that compare with Consul, and the figure in which Consul is better. They
 * are read from the page of a bad day, which is the only record of that measurement.
 */

/** The page with the tables, from the root of the repository. */
export const BAD_DAY_PAGE = "docs/bench/fault-injection.md";

/**
 * @param page - the text of `BAD_DAY_PAGE`.
 * @throws {Error} if the page lacks a figure, or if its figures do not support a reason.
 */
export function badDayReasons(page: string): string {
  const found = figureOf(page, "meanwhile, that service found by Traefik (s)");
  const gone = figureOf(page, "dead machine gone from DNS (s)");
  const service = figureOf(page, "dead service gone from DNS, defaults (s)");
  const version = /with (Consul v\d+(?:\.\d+)+)/.exec(page)?.[1];
  if (version === undefined) throw new Error(`${BAD_DAY_PAGE} names no version of Consul`);
  if (found.ours.includes("never") || found.consul !== "never") {
    throw new Error(`a new service was found after ${found.ours}, with Consul ${found.consul}`);
  }
  // Of several runs, our slowest must be sooner than Consul's fastest.
  if (!(Number(gone.ours.split(" to ").at(-1)) < Number.parseFloat(gone.consul))) {
    throw new Error(`a dead machine was gone after ${gone.ours}, with Consul ${gone.consul}`);
  }
  if (!(Number.parseFloat(service.ours) > Number.parseFloat(service.consul))) {
    throw new Error(`a dead service was gone after ${service.ours}, with Consul ${service.consul}`);
  }
  return [
    "**There is no server to run or to lose.** Kill a machine through which the others have joined, " +
      `and a load balancer still finds a new service in ${found.ours} s. Kill Consul's only server, ` +
      "and it finds none; Consul needs three servers to survive that.",
    "**A dead machine is out of traffic sooner than with Consul.** It is gone from DNS after " +
      `${gone.ours} s. With ${version} that takes ${gone.consul} s (default gossip settings, ` +
      "one server, a check every second). **A dead service goes later**: with default checks " +
      `after ${service.ours} s, against Consul's ${service.consul} s, because we wait for a ` +
      `second result. [All figures of a bad day](${BAD_DAY_PAGE}).`,
  ].join("\n\n");
}

/** Our cell and Consul's in a row of the second table. */
function figureOf(page: string, title: string): { ours: string; consul: string } {
  const rows = page.split("\n").map((line) => line.split("|").map((cell) => cell.trim()));
  const head = rows.find(([, first]) => first === "figure") ?? [];
  const row = rows.find(([, first]) => first === title) ?? [];
  const [ours, consul] = [row[head.indexOf("ours")], row[head.indexOf("Consul")]];
  if (!ours || !consul) throw new Error(`${BAD_DAY_PAGE} lacks "${title}" for ours or Consul`);
  return { ours, consul };
}

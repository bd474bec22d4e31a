import { describe, expect, it } from "vitest";
import { PUBLIC_SOURCE_CAUSE } from "@x/swim/internal";
import { b, brief, c, d, diagnosis, logOf, onlyB, path } from "../../support/doctor-fixtures.ts";

const CONSENT = "serf agent -config-file=FILE ...";
const rejections = (address: string, count: number): ReturnType<typeof logOf> =>
  logOf(
    ...Array.from(
      { length: count },
      () => `[ERR] memberlist: ${PUBLIC_SOURCE_CAUSE}: advice from=${address}:7946`,
    ),
  );

describe("the diagnosis of protected mode", () => {
  it("names a rejected member, and still reports another member's problem", () => {
    const far = { ...b, address: "203.0.113.2" };
    const paths = [path(far, { udp: "lost" }), path(c, { udp: "lost", tcp: "refused" }), path(d)];

    const { findings } = diagnosis({ paths, ...rejections(far.address, 1) });

    expect(findings).toMatchObject([{ kind: "public-source" }, { member: "c" }]);
    expect(findings[0]?.problem).toContain("it rejects b,");
    expect(findings[0]?.fix).toContain('{"encrypt_verify_incoming": false}');
  });

  it("recognises a member that sends from an address that it does not advertise", () => {
    expect(brief({ paths: onlyB({ udp: "lost" }), ...rejections("203.0.113.2", 5) })).toEqual([
      `public-source a: ${CONSENT}`,
    ]);
  });

  it("does not blame a firewall's packet loss on a port scan", () => {
    const paths = onlyB({ udp: "lost" });

    expect(brief({ paths, ...rejections("203.0.113.66", 1) })).toEqual(brief({ paths }));
  });

  it("mentions rejected strangers without reporting a problem", () => {
    const { findings, unchecked } = diagnosis(rejections("203.0.113.66", 20));

    expect(findings).toEqual([]);
    expect(unchecked).toEqual([expect.stringMatching(/public addresses.*encrypt_verify_incoming/)]);
  });

  it("names the members and seeds that reject this agent", () => {
    const address = "203.0.113.1:7946";
    const message = `remote error: ${PUBLIC_SOURCE_CAUSE}`;

    expect(brief({ paths: onlyB({ udp: "lost", isProtected: true }) })).toEqual([
      `public-source b: ${CONSENT}`,
    ]);
    expect(
      brief({ paths: [], joinAttempts: [{ kind: "failed", text: address, address, message }] }),
    ).toEqual([`public-source ${address}: ${CONSENT}`]);
  });
});

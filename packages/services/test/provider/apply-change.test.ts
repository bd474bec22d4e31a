import { checksOf, type MemberChange, type MemberState, waitMsOf } from "@x/services";
import { encodedLength } from "../../src/announcement/announcement.ts";
import type { CheckState } from "../../src/instance/service-tags.ts";
import { runCount, workload } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { TestMember } from "../support/test-member.ts";

const job = (id: string, check: object = {}) => ({
  name: "job",
  id,
  check: { ttl: "1h", ...check },
});
const large = (id: string) => ({ name: "job", id, tags: ["x".repeat(40_000)] });
const register = (...services: unknown[]): MemberChange => ({ kind: "register", services });

function run(member: TestMember, state: CheckState | undefined, output = ""): void {
  member.apply({ kind: "result", key: checksOf(member.state)[0]?.key ?? "", state, output });
}

describe("a health check result", () => {
  const web = { name: "web", port: 80, check: { http: "/" } };

  it("reuses the tags, document and persisted state if no state changes", () => {
    const member = new TestMember({ services: [web, job("a")] });
    member.apply({ kind: "heartbeat", id: "a" });
    run(member, "passing");
    const before = member.state;

    run(member, "passing", "still");
    run(member, undefined, "no descriptor");

    for (const part of ["tags", "document", "saved"] as const)
      expect(member.state[part]).toBe(before[part]);
  });

  it("is ignored if its check has been replaced", () => {
    const member = new TestMember({ services: [web] });
    const { key = "" } = checksOf(member.state)[0] ?? {};
    member.apply({ kind: "reload", services: [{ ...web, port: 81 }] });

    member.apply({ kind: "result", key, state: "passing", output: "" });

    expect(member.states).toBe("web critical");
  });

  it("restarts `sinceMs` when a critical check's output stops saying 'standby'", () => {
    const member = new TestMember({ services: [web] });
    run(member, "critical", "standby");
    member.wait(5_000);

    run(member, "critical", "refused");

    expect(checksOf(member.state)[0]?.sinceMs).toBe(member.now.unixMs);
  });

  it("has its output sanitised and truncated at a character boundary", () => {
    const member = new TestMember({ services: [web] });

    run(member, "critical", `\ud800${"😀".repeat(200)}`);

    expect(checksOf(member.state)[0]?.output).toBe(`\ufffd${"😀".repeat(127)}`);
  });
});

describe("an invalid change", () => {
  it.each<[string, MemberChange]>([
    ['warning or critical, got "ok"', { kind: "heartbeat", id: "a", state: "ok" as CheckState }],
    ["a service or an id, not both", { kind: "drain", service: "job", id: "a" }],
    ["at most 512 bytes", { kind: "drain", id: "a", reason: "é".repeat(257) }],
    ["invalid Unicode", { kind: "drain", reason: "\ud800" }],
    ["between 1ms and 8760h", { kind: "drain", forMs: 0 }],
    ["between 1ms and 8760h", { kind: "drain", forMs: Number.NaN }],
    ["between 1ms and 8760h", { kind: "drain", forMs: 8_761 * 3_600_000 }],
    ["the limit is 1 MiB", register(job("b", { notes: "x".repeat(1_048_576) }))],
    ["belongs to the application", { kind: "deregister-check", id: "service:app:1" }],
  ])("is rejected with '%s' (%#)", (message, change) => {
    const member = new TestMember({ services: [job("a")] });
    member.apply({ kind: "announce", service: { name: "app" }, first: {} });

    expect(member.attempt(change)).toContain(message);
  });
});

describe("timers", () => {
  it("end a drain soon after the clock is corrected, if the machine has rebooted into 1970", () => {
    const member = new TestMember({ services: [{ name: "job" }] });
    const { epochMs } = member;
    member.apply({ kind: "drain", forMs: 25_000 });
    member.epochMs = 0;
    member.restart();
    member.wait(60_000);
    expect(member.state.drains).toHaveLength(1);

    // The timer was set before the correction.
    const waitMs = waitMsOf(member.state, member.now);
    member.epochMs = epochMs;
    member.nowMs += waitMs;
    member.apply({ kind: "time" });

    expect(waitMs).toBeLessThanOrEqual(60_000);
    expect(member.state.drains).toEqual([]);
  });

  it("expire a heartbeat, a flap damping hold and a drain at their exact deadlines", () => {
    const member = new TestMember({ services: [job("a", { ttl: "30s" })] });
    for (const state of [
      "passing",
      "critical",
      "passing",
      "critical",
      "passing",
      "critical",
      "passing",
    ] as const) {
      member.apply({ kind: "heartbeat", id: "a", state });
    }
    member.apply({ kind: "drain", service: "job", forMs: 25_000 });

    const seen = [19_999, 1, 4_999, 1, 4_999, 1].map((ms) => {
      member.wait(ms);
      return `${member.states} ${"serf.drain.job" in member.state.tags}`;
    });

    expect(seen).toEqual([
      "a held true",
      "a passing true",
      "a passing true",
      "a passing false",
      "a passing false",
      "a critical false",
    ]);
  });

  it("do not restore an overridden instance that no longer fits", () => {
    const member = new TestMember({ services: [large("a")] }, "nothing");
    member.apply(register(job("a", { deregister_critical_service_after: "1m" }), large("b")));

    member.wait(60_000);
    expect(member.states).toBe("b passing");
  });

  it("deregister instances that stay critical, and a reload restores configured instances", () => {
    const check = { deregister_critical_service_after: "1m" };
    const services = [job("configured", check)];
    const member = new TestMember({ services });
    member.apply(register(job("registered", check)));

    member.wait(60_000);
    expect(member.states).toBe("");
    member.apply({ kind: "reload", services });

    expect(member.states).toBe("configured critical");
  });
});

describe("a deployment", () => {
  it("can keep replacing instances, because removed instances free their positions", () => {
    const container = (n: number) => ({ name: "web", id: `web-${n}`, port: 20_000 + n });
    const member = new TestMember({ services: [], tags: { zone: "eu-west-1a" } });
    member.apply(register(...Array.from({ length: 255 }, (_, n) => container(n))));

    for (let n = 0; n < workload({ local: 10, full: 160 }); n += 1) {
      member.apply(register(container(1_000 + n)));
      member.apply({ kind: "deregister", id: `web-${n}` });
    }

    expect(member.state.tags["serf.services"]).toMatch(/:p{255}$/);
  });
});

describe("a persisted drain", () => {
  const config = (tagBytes: number, services: readonly string[] = ["web:80"]) => ({
    services,
    tags: { long: "x".repeat(tagBytes) },
  });
  const warnings = (member: TestMember) => member.log.filter((line) => line.includes("too little"));

  it.each([
    [200, "é".repeat(100), []],
    [330, "é".repeat(15), [expect.stringMatching(/^WARN .* truncated to 31 bytes/)]],
  ])("keeps its timestamps and all instances alongside a %i-byte tag", (bytes, reason, logged) => {
    const member = new TestMember({ services: [] });
    member.apply(register({ name: "web", port: 80 }));
    member.apply({ kind: "drain", reason: "é".repeat(100), forMs: 60_000, account: "ops" });
    const [drain] = member.state.drains;

    member.restart(undefined, config(bytes, []));

    expect([member.states, member.state.tags["serf.drain"]]).toEqual(["web passing", reason]);
    expect([member.state.drains, warnings(member)]).toEqual([[{ ...drain, reason }], logged]);
  });

  it.each([
    [350, ["serf.drain.a", "serf.drain.b", "serf.drain.c", "serf.drain.d"], "dropped"],
    [415, ["serf.drain"], "the whole member"],
  ])("of several services stays in effect alongside a %i-byte tag", (bytes, tags, text) => {
    const names = ["a", "b", "c", "d"];
    const services = names.map((name) => `${name}:80`);
    const member = new TestMember({ services });
    for (const service of names) member.apply({ kind: "drain", service, reason: "r".repeat(40) });

    member.restart(undefined, config(bytes, services));

    expect(Object.keys(member.state.tags).filter((tag) => tag.includes("drain"))).toEqual(tags);
    expect(warnings(member)).toEqual([expect.stringContaining(text)]);
  });

  it("is mentioned in the error when it makes a reload or restart fail", () => {
    const member = new TestMember({ services: [] });
    member.apply({ kind: "drain", reason: "r".repeat(200) });

    expect(member.attempt({ kind: "reload", ...config(330) })).toContain("the member's drains");
    expect(() => member.restart(undefined, config(500, []))).toThrow("no room for that drain");
  });
});

describe("restarting a member", () => {
  it("skips invalid persisted entries, and does not apply their heartbeats to other checks", () => {
    const member = new TestMember({ services: [] });
    const registered = [
      job("old", { id: "beat" }),
      { name: "a b" },
      { name: "web", Token: [[[1]]] },
    ];
    const reports = [{ check: "beat", state: "passing", output: "", timeMs: member.now.unixMs }];

    member.restart(JSON.stringify({ version: 1, registered, drains: [], reports }), {
      services: [job("new", { id: "beat" })],
    });

    expect(member.states).toBe("new critical,web passing");
    expect(member.log.filter((line) => line.startsWith("ERR"))).toEqual([
      expect.stringMatching(/"old" is skipped: .*used by both new and old/),
      expect.stringContaining('is skipped: Invalid service "a b"'),
    ]);
  });

  it("rejects a registration that would not fit once a restart restores a deleted tag", () => {
    const member = new TestMember({ services: [], tags: { long: "x".repeat(450) } });
    member.apply({ kind: "tags", tags: {} });

    expect(member.attempt(register("web:80"))).toContain("The next restart would fail");
  });

  it("rejects a registration that would not fit once a restart restores an overridden tag", () => {
    const member = new TestMember({ services: [], tags: { "service.web": "x".repeat(470) } });
    member.apply(register("web:80"));

    expect(member.attempt(register("api:81"))).toContain("The next restart would fail");
  });

  it("reserves the space of a configured instance only if its override can expire", () => {
    const member = new TestMember({ services: [large("a")] });
    member.apply(register(job("a", { deregister_critical_service_after: "1m" })));

    expect(member.attempt(register(large("b")))).toContain("The next restart would fail");
    expect(member.attempt(register(job("a"), large("b")))).toBe("");
  });

  it("keeps two instances whose IDs differ only in case", () => {
    const member = new TestMember({ services: [] });
    member.apply(register("web:80"));
    member.apply({ kind: "register", services: [{ name: "api", id: "WEB" }, "web:81"] });

    member.restart();

    expect(member.state.registered.map(({ fields }) => fields.id)).toEqual(["web", "WEB"]);
  });

  it("restores the same document and drains after any sequence of accepted changes", async () => {
    const id = fc.constantFrom("a", "b", "web", "WEB");
    const long = (most: number) => fc.nat(most).map((length) => "x".repeat(length));
    const check = fc.record(
      {
        ttl: fc.constant("1m"),
        id: fc.constantFrom("x", "y"),
        deregister_critical_service_after: fc.constant("1m"),
      },
      { requiredKeys: ["ttl"] },
    );
    const entry = fc.record(
      {
        name: fc.constantFrom("web", "Web", "a.b"),
        id,
        port: fc.constant(80),
        check,
        tags: fc.tuple(long(40_000)),
      },
      { requiredKeys: ["name"] },
    );
    const lone = fc.record(
      { name: fc.constantFrom("x", "y", "service:a"), ttl: fc.constant("1m"), service_id: id },
      { requiredKeys: ["name", "ttl"] },
    );
    const services = fc.array(
      fc.oneof(entry, fc.record({ service: entry }), fc.record({ check: lone })),
      { maxLength: 2 },
    );
    const tags = fc.record(
      {
        long: long(470),
        "serf.drain": long(470),
        "service.web": fc.constantFrom("", "8080:passing", "x".repeat(470)),
      },
      { requiredKeys: [] },
    );
    const target = fc.oneof(
      fc.record({}),
      fc.record({ id }),
      fc.record({ service: fc.constant("web") }),
    );
    const change = fc.oneof(
      fc.record({ kind: fc.constant("register"), services, replacesChecks: fc.boolean() }),
      fc.record({
        kind: fc.constant("deregister-check"),
        id: fc.constantFrom("x", "y", "service:a"),
      }),
      fc.record({ kind: fc.constant("reload"), services, tags }),
      fc.record({ kind: fc.constant("tags"), tags }),
      fc.record({ kind: fc.constantFrom("deregister", "heartbeat", "withdraw"), id }),
      fc.record({
        kind: fc.constant("announce"),
        service: fc.record({ name: fc.constant("web"), id, port: fc.constant(81) }),
        first: fc.constant({}),
      }),
      fc.tuple(target, long(400)).map(([to, reason]) => ({ kind: "drain", ...to, reason })),
      target.map((to) => ({ kind: "end-drain", ...to })),
      fc.constant({ kind: "time" }),
    ) as fc.Arbitrary<MemberChange>;

    await fc.assert(
      fc.property(
        fc.array(change, { maxLength: 25, size: "max" }),
        fc.constantFrom("drains", "tags"),
        (changes, keeps) => {
          const member = new TestMember({ services: [] }, keeps);
          for (const each of changes) {
            if (each.kind === "time") member.wait(40_000);
            else
              member.attempt(
                each.kind === "reload" && keeps === "tags" ? { ...each, tags: {} } : each,
              );
            expect(encodedLength(member.state.tags)).toBeLessThanOrEqual(512);
          }
          const before = member.state;

          member.restart();

          expect(member.log.filter((line) => line.startsWith("ERR"))).toEqual([]);
          expect(member.state.saved.registered).toEqual(before.saved.registered);
          expect(member.state.saved.checks).toEqual(before.saved.checks);
          expect(member.state.announced).toEqual([]);
          if (before.expired.length + before.announced.length === 0) {
            const keysOf = (state: MemberState) => checksOf(state).map(({ key }) => key);
            expect(member.state.document).toEqual(before.document);
            expect(keysOf(member.state)).toEqual(keysOf(before));
          }
          const ofProgram = before.announced.map(({ fields }) => fields.id);
          const lasting = before.drains.filter((drain) => !ofProgram.includes(drain.id ?? ""));
          expect(member.state.drains).toEqual(expect.arrayContaining(lasting));
        },
      ),
      { numRuns: runCount(40) },
    );
  });
});

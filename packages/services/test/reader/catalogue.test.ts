import {
  Catalogue,
  CATALOGUE_INSTANCE_LIMIT,
  type CatalogueChange,
  instanceAddress,
  shownState,
  type TaggedMember,
} from "@x/services/internal";
import { documentHash } from "@x/services/node";
import { beforeEach, describe, expect, it } from "vitest";
import { CACHE_BYTES_LIMIT } from "../../src/reader/document-cache.ts";
import { afterRestart } from "../../src/reader/member-serialisation.ts";
import { LAST_RESORTS, lastResortText } from "../../src/reader/instance-selection.ts";
import { type Offer, type Offering, offering } from "../support/service-fixtures.ts";

type Member = TaggedMember & { readonly address: string };

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const web = { service: "web", port: 80 };

let catalogue: Catalogue<Member>;
let nowMs: number;
beforeEach(() => {
  catalogue = new Catalogue({ fetchesDocuments: true, makesTries: true });
  nowMs = 0;
  catalogue.update({ self: "own" }, nowMs);
  for (const name of ["own", "other-balancer"]) enter(name, []);
});

/** The member's tags arrive, but not its document. */
function announce(name: string, offers: readonly Offer[], otherTags = {}): Offering {
  const given = offering(offers, otherTags);
  const member = { name, status: "alive", address: "10.0.0.1", tags: given.tags };
  catalogue.update({ members: [member] }, nowMs);
  return given;
}

function deliver({ document }: Offering): void {
  catalogue.addDocument(document.hash, document.bytes, nowMs);
}

function enter(name: string, offers: readonly Offer[], otherTags = {}): void {
  deliver(announce(name, offers, otherTags));
}

function setStatus(status: string, ...names: string[]): void {
  const members = names.flatMap((name) => catalogue.member(name) ?? []);
  catalogue.update({ members: members.map((member) => ({ ...member, status })) }, nowMs);
}

/** The last resort, and the members that get traffic. */
function traffic(name = "web"): string {
  const { serving = [], lastResort = "usable" } = catalogue.service(name) ?? {};
  return serving.length === 0
    ? "none"
    : `${lastResort}: ${serving.map((i) => i.member.name).join()}`;
}

function states(member: string): string {
  return catalogue
    .instancesOn(member)
    .map((instance) => `${instance.id} ${shownState(instance)}`)
    .join();
}

function failTries(...names: string[]): void {
  const failing = [...catalogue.wantedTries()].filter(({ member }) => names.includes(member.name));
  for (const instance of failing) catalogue.noteFailedTry(instance);
}

/** The changes from now on. */
function watch(): readonly CatalogueChange[] {
  const changes: CatalogueChange[] = [];
  catalogue.subscribe((change) => changes.push(change));
  return changes;
}

describe("who gets traffic", () => {
  it("is the first that has an instance: usable, held, on a failed member, failing open", () => {
    enter("usable", [{ ...web, service: "WEB", state: "warning" }]);
    enter("held", [{ ...web, state: "held" }]);
    enter("stranded", [web]);
    enter("open", [{ ...web, failOpen: true, state: "critical" }]);
    enter("critical", [{ ...web, state: "critical" }]);
    setStatus("failed", "stranded");

    const seen = ["usable", "held", "stranded", "open"].map((name) => {
      const before = traffic();
      expect(catalogue.lastResortOf("Web")).toBe(catalogue.service("web")?.lastResort);
      setStatus("leaving", name);
      return before;
    });

    expect([...seen, traffic()]).toEqual([
      "usable: usable",
      "held: held",
      "failed-member: stranded",
      "fail-open: open",
      "none",
    ]);
  });

  it.each(["alive", "failed"])("is never what is drained or on standby, if %s", (status) => {
    const open = { ...web, failOpen: true };
    enter("a", [{ ...open, state: "standby" }]);
    enter("b", [{ ...open, state: "drained" }]);
    enter("c", [{ ...open, state: "held" }], { "serf.drain": "" });
    enter("d", [{ ...open, state: "critical" }], { "serf.drain.WEB": "" });
    enter("e", [open], { "serf.drain.web": "" });

    setStatus(status, "a", "b", "c", "d", "e", "other-balancer");

    expect(catalogue.service("web")).toMatchObject({ name: "web", serving: [] });
    expect([...catalogue.wantedTries()]).toEqual([]);
  });

  it("is no suspected member while another is usable, which is a change of the service", () => {
    for (const name of ["a", "b"]) enter(name, [web]);
    const changes = watch();

    catalogue.update({ suspects: ["a"] }, nowMs);
    expect([traffic(), changes[0]?.services]).toEqual(["usable: b", new Set(["web"])]);

    catalogue.update({ suspects: ["a", "b"] }, nowMs);
    expect(traffic()).toBe("usable: a,b");
  });

  it("is not what a member has removed while it was suspected", () => {
    for (const name of ["a", "b"]) enter(name, [{ ...web, id: "old" }]);
    catalogue.update({ suspects: ["a"] }, nowMs);

    const next = announce("a", [{ ...web, id: "new" }]);
    catalogue.update({ suspects: [] }, nowMs);
    expect(traffic()).toBe("usable: b");

    deliver(next);
    expect([traffic(), states("a")]).toEqual(["usable: a,b", "new passing"]);
  });

  it("is nobody in a service that does not exist", () => {
    expect([catalogue.service("web"), catalogue.lastResortOf("web")]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it("is explained for each last resort", () => {
    expect(LAST_RESORTS.map(lastResortText)).toEqual(
      ["held for flapping", "failed members", "fail_open"].map((text) =>
        expect.stringContaining(text),
      ),
    );
  });
});

describe("the instances of failed members", () => {
  it("are listed until a try fails, however long that takes", () => {
    for (const name of ["a", "b"]) enter(name, [web]);
    enter("c", [{ ...web, state: "held" }]);
    setStatus("failed", "a", "b", "c");
    expect(traffic()).toBe("failed-member: a,b");

    failTries("a");
    catalogue.handleTimeout(7 * DAY_MS);
    expect([traffic(), catalogue.nextDeadlineMs()]).toEqual(["failed-member: b", Infinity]);

    failTries("b");
    expect([traffic(), [...catalogue.wantedTries()]]).toEqual(["none", []]);
  });

  it("stay listed while the document of a member that is back is on its way, but not once it is late", () => {
    enter("a", [{ ...web, id: "blue" }]);
    setStatus("failed", "a");
    const { document } = announce("a", [{ ...web, id: "green", ownAddress: "172.17.0.2" }]);
    catalogue.noteQuestion(document.hash, nowMs);

    failTries("a");
    expect(traffic()).toBe("failed-member: a");

    catalogue.handleTimeout((nowMs = 2_000));
    failTries("a");
    expect(traffic()).toBe("none");
  });

  it("are not tried while another is usable, nor without a port", () => {
    enter("a", [web]);
    enter("b", [{ service: "web" }]);
    enter("c", [{ ...web, ownAddress: "172.17.0.2" }]);

    setStatus("failed", "b", "c");
    expect([...catalogue.wantedTries()]).toEqual([]);

    setStatus("left", "a");
    expect([traffic(), [...catalogue.wantedTries()].length]).toEqual(["failed-member: c", 1]);
  });

  it("are not listed at an address and port that a living member's instance has now", () => {
    enter("dead", [{ ...web, ownAddress: "172.17.0.2" }]);
    enter("wiki", [{ service: "wiki", port: 80, ownAddress: "172.17.0.2" }]);

    setStatus("failed", "dead");

    expect(traffic()).toBe("none");
  });

  it("are not listed if another member has the gossip address of theirs", () => {
    const at = (name: string, status: string, tags = {}) => ({
      name,
      status,
      tags,
      address: "10.0.0.7",
      port: 7946,
    });
    catalogue.update({ members: [at("dead", "alive", { "service.web": "80:passing" })] }, nowMs);
    setStatus("failed", "dead");
    expect(traffic()).toBe("failed-member: dead");

    catalogue.update({ members: [at("wiki", "alive")] }, nowMs);

    expect(traffic()).toBe("none");
  });

  it("are no longer tried when something better is back", () => {
    enter("a", [web]);
    setStatus("failed", "a");
    expect([...catalogue.wantedTries()]).toHaveLength(1);

    enter("held", [{ ...web, state: "held" }]);
    expect([...catalogue.wantedTries()]).toEqual([]);
    enter("usable", [web]);
    expect([...catalogue.wantedTries()]).toEqual([]);
  });

  it("follow a new record of their member, which brings back none that was not listed", () => {
    const rewrite = (name: string, tag: string) => {
      const tags = { "service.web": tag };
      catalogue.update({ members: [{ name, status: "failed", address: "10.0.0.1", tags }] }, nowMs);
    };
    enter("a", [web]);
    enter("b", [{ ...web, state: "critical" }]);
    setStatus("failed", "a", "b");

    for (const name of ["a", "b"]) rewrite(name, "81:passing");

    expect(catalogue.service("web")?.serving).toMatchObject([{ member: { name: "a" }, port: 81 }]);
  });

  it("are not listed by a reader that makes no tries", () => {
    catalogue = new Catalogue();
    expect(catalogue.isAlone).toBe(false);
    announce("a", [{ ...web, id: "blue" }]);
    expect(traffic()).toBe("usable: a");

    setStatus("failed", "a");

    expect([traffic(), catalogue.self, catalogue.isAlone]).toEqual(["none", "", false]);
  });

  it("change only their own service when a try fails", () => {
    enter("a", [web]);
    enter("b", [{ service: "db", port: 5432 }]);
    setStatus("failed", "a", "b");
    const changes = watch();

    failTries("a");

    expect(changes).toEqual([{ services: new Set(["web"]), members: new Set(["a"]) }]);
  });

  it("all stay while the reader sees nobody else, and are tried anew after that", () => {
    enter("a", [web]);
    enter("b", [{ service: "web" }]);
    setStatus("failed", "a", "b");
    failTries("a");
    expect(traffic()).toBe("none");

    catalogue.update({ suspects: ["other-balancer"] }, nowMs);
    expect([traffic(), catalogue.presumedAlive().length]).toEqual(["failed-member: a,b", 2]);

    catalogue.update({ suspects: [] }, nowMs);
    expect([traffic(), catalogue.presumedAlive()]).toEqual(["failed-member: a", []]);
  });

  it.each([
    [29_999, "failed-member: new,old"],
    [30_000, "failed-member: new"],
  ])("are forgotten after 30 s of another: after %i ms, %s", (usableMs, expected) => {
    enter("old", [web]);
    enter("new", [{ ...web, state: "standby" }]);
    setStatus("failed", "old");
    nowMs = 100_000;
    enter("new", [web]);

    nowMs += usableMs;
    setStatus("failed", "new", "other-balancer");

    expect(traffic()).toBe(expected);
  });

  it("are 64 at most, shared between the services, and a failed one makes room", () => {
    const names = Array.from({ length: 100 }, (_, index) => `web-${index}`);
    for (const name of names) enter(name, [web]);
    enter("db", [{ service: "db", port: 5432 }]);
    const count = () => catalogue.service("web")?.serving.length;

    setStatus("failed", ...names);
    setStatus("failed", "db");
    expect([count(), traffic("db")]).toEqual([63, "failed-member: db"]);

    failTries(...names);
    expect(count()).toBe(37);
  });
});

describe("a member whose document has not arrived", () => {
  const [blue, green] = [
    { ...web, id: "blue" },
    { ...web, id: "green", port: 81 },
  ];

  const addresses = () => catalogue.service("web")?.serving.map(instanceAddress).join();
  const wait = (ms: number) => catalogue.handleTimeout((nowMs += ms));
  const ask = ({ document }: Offering) => catalogue.noteQuestion(document.hash, nowMs);

  it("keeps its previous announcement as a whole, whatever the new letters and port tags say", () => {
    enter("a", [blue, { ...green, state: "critical" }, { service: "db", port: 5432 }]);

    const next = announce("a", [
      { ...green, state: "warning" },
      { service: "db", port: 1, state: "critical" },
    ]);
    expect(states("a")).toBe("db passing,blue passing,green critical");

    deliver(next);
    expect(states("a")).toBe("db critical,green warning");
  });

  it.each([
    [{ "serf.drain": "" }, "db draining,blue draining"],
    [{ "serf.drain.web": "" }, "db passing,blue draining"],
  ])("is drained at once by %j, and stays so until the document is there", (drain, drained) => {
    enter("a", [blue, { service: "db" }]);

    announce("a", [green], drain);
    expect(states("a")).toBe(drained);
    const undrained = announce("a", [green]);
    expect(states("a")).toBe(drained);

    deliver(undrained);
    expect(states("a")).toBe("green passing");
  });

  it("gets no traffic once no letter is usable, not even as a last resort, except for a tag role", () => {
    enter("a", [blue], { role: "app" });

    announce("a", [{ ...green, state: "critical" }], { role: "app" });
    expect(states("a")).toBe("app passing,blue critical");

    setStatus("failed", "a");
    expect(catalogue.service("web")?.serving).toEqual([]);
  });

  it.each(["failed", "alive"])(
    "keeps its old address when it returns at another one, from %s",
    (status) => {
      enter("a", [blue]);
      enter("b", [{ ...blue, port: 79 }]);
      setStatus(status, "a");
      const next = offering([green]);

      catalogue.update(
        { members: [{ name: "a", status: "alive", address: "fd00::2", tags: next.tags }] },
        nowMs,
      );
      expect(catalogue.instancesOn("a")).toMatchObject([
        { host: "10.0.0.1", port: 80, state: "failed" },
      ]);

      deliver(next);
      expect(addresses()).toBe("[fd00::2]:81,10.0.0.1:79");
    },
  );

  it("shows the one that was asked for when that arrives, and waits only for the newest besides", () => {
    enter("a", [blue]);
    const [first] = [1, 2, 3].map((port) => {
      const given = announce("a", [{ ...blue, port }]);
      if (port === 1) ask(given);
      return given;
    });
    expect([...catalogue.missingDocuments()]).toHaveLength(2);

    if (first) deliver(first);

    expect([addresses(), [...catalogue.missingDocuments()].length]).toEqual(["10.0.0.1:1", 1]);
  });

  it("is doubtful 2 s after the first question, and failed after 60 s, but not while it waits for its turn", () => {
    const far = { ...blue, ownAddress: "172.17.0.2" };
    enter("a", [far]);
    const next = announce("a", [{ ...far, id: "green" }]);
    enter("b", [web]);
    wait(600_000);
    ask(next);
    wait(1_999);
    expect([traffic(), catalogue.isWaiting]).toEqual(["usable: a,b", true]);

    wait(1);
    expect([traffic(), catalogue.service("web")?.usableCount]).toEqual(["usable: b", 1]);
    setStatus("left", "b");
    expect(traffic()).toBe("usable: a");

    catalogue.noteSilence(next.document.hash, nowMs);
    wait(58_000);
    expect([states("a"), catalogue.isWaiting]).toEqual(["blue failed", false]);
    deliver(next);
    expect(states("a")).toBe("green passing");
  });

  it("has its port tags at once if it has failed, since nobody can ask it", () => {
    announce("a", [blue]);

    setStatus("failed", "a");

    expect(traffic()).toBe("failed-member: a");
  });

  it("is waited for again when it is back from a failure, and has its port tags meanwhile", () => {
    announce("a", [{ ...web, id: "blue" }]);
    setStatus("failed", "a");

    setStatus("alive", "a");

    expect([catalogue.expectsDocument, traffic()]).toEqual([true, "usable: a"]);
  });

  it("has no instance of a port tag with the id of another, and no state without an instance", () => {
    const { document } = offering([undefined, { ...web, id: "mail" }]);
    const tags = { "serf.services": `${document.hash}:pp`, "service.mail": "25:passing" };
    catalogue.update({ members: [{ name: "a", status: "alive", address: "", tags }] }, nowMs);

    deliver({ tags, document });

    expect(catalogue.instancesOn("a")).toMatchObject([{ service: "web", id: "mail" }]);
  });

  it("lets go of the document that it named before", () => {
    const given = announce("a", [blue]);
    deliver(given);
    expect(catalogue.documentBytes(given.document.hash)).toEqual(given.document.bytes);

    announce("a", [web]);

    expect(catalogue.documentBytes(given.document.hash)).toHaveLength(0);
  });

  it("has its port tags once it is overdue, of which the document hides only its own names", () => {
    const given = announce("a", [blue, green], { role: "app", "service.mail": "25:passing" });
    expect(states("a")).toBe("");

    catalogue.giveUpOn(given.document.hash, undefined, nowMs);
    expect(states("a")).toBe("app passing,mail passing,web passing");

    deliver(given);
    expect(states("a")).toBe("app passing,mail passing,blue passing,green passing");
  });

  it("shares it with equal machines, and a change of state needs none", () => {
    const given = announce("a", [blue]);
    announce("b", [blue]);
    expect([...catalogue.missingDocuments()]).toMatchObject([{ members: new Set(["a", "b"]) }]);

    deliver(given);
    announce("c", [{ ...blue, state: "held" }]);
    expect([states("b"), states("c"), [...catalogue.missingDocuments()]]).toEqual([
      "blue passing",
      "blue held",
      [],
    ]);
  });

  it("is doubtful at once, beside its port tags, if the document is malformed", () => {
    const bytes = Uint8Array.of(0x7b);
    const tags = { "serf.services": `${documentHash(bytes)}:p`, "service.web": "80:passing" };
    enter("a", [blue]);
    catalogue.update(
      { members: [{ name: "a", status: "alive", address: "10.0.0.1", tags }] },
      nowMs,
    );

    expect(catalogue.addDocument(documentHash(bytes), bytes, nowMs)).toBe("it is not valid JSON");
    expect(catalogue.instancesOn("a")).toMatchObject([
      { id: "blue", doubt: "outdated" },
      { id: "web" },
    ]);
  });

  it("is refused while the documents of others take all room", () => {
    const bytes = new TextEncoder().encode('{"instances":[]}'.padEnd(CACHE_BYTES_LIMIT / 256));
    const add = (index: number) => {
      const tags = { "serf.services": `hash${index}:` };
      catalogue.update({ members: [{ name: `${index}`, status: "alive", address: "", tags }] }, 0);
      return catalogue.addDocument(`hash${index}`, bytes, 0);
    };
    for (let index = 0; index < 256; index += 1) add(index);

    expect(add(256)).toContain("total size of all service documents");
    catalogue.update({ removed: ["0"] }, 0);
    expect(add(256)).toBeUndefined();
  });
});

it("spells a service as its instances do, or in lower case if they disagree", () => {
  enter("a", [{ ...web, service: "Web", id: "green" }]);
  expect(catalogue.service("web")?.name).toBe("Web");

  enter("a", [
    { ...web, service: "Web", id: "green" },
    { ...web, service: "WEB", id: "blue" },
  ]);
  expect([catalogue.service("WEB")?.name, states("a")]).toEqual([
    "web",
    "blue passing,green passing",
  ]);
});

it("tells of the services that a change touches, and leaves the others as they are", () => {
  enter("a", [web]);
  enter("b", [{ service: "DB", port: 1 }]);
  const [before, changes] = [catalogue.service("web"), watch()];

  catalogue.update({ members: structuredClone(catalogue.members()), isComplete: true }, nowMs);
  catalogue.update({ removed: ["b", "stranger"] }, nowMs);

  expect(changes).toEqual([{ services: new Set(["db"]), members: new Set(["b"]) }]);
  expect(catalogue.services()).toEqual([before]);
  expect(catalogue.service("web")).toBe(before);
});

it("has lists by name, which are the same objects until they change", () => {
  const names = (list: readonly { readonly name: string }[]) => list.map(({ name }) => name).join();
  enter("b", [web]);
  expect([names(catalogue.members()), names(catalogue.services())]).toEqual([
    "b,other-balancer,own",
    "web",
  ]);

  const given = announce("a", [{ service: "DB", id: "main" }]);
  const members = catalogue.members();
  deliver(given);
  expect(catalogue.members()).toBe(members);
  const services = catalogue.services();
  enter("c", []);

  expect(catalogue.services()).toBe(services);
  expect([names(members), names(services)]).toEqual(["a,b,other-balancer,own", "DB,web"]);
  expect(new Set(catalogue.serviceNames())).toEqual(new Set(["db", "web"]));
});

it("counts its changes, and tells a listener until that ends", () => {
  const [before, revisions] = [catalogue.revision, [] as number[]];
  const end = catalogue.subscribe(() => revisions.push(catalogue.revision));

  enter("a", []);
  end();
  enter("b", []);

  expect([revisions, catalogue.revision]).toEqual([[before + 1], before + 2]);
});

it.each([
  [1, 2],
  [null, {}],
  [{}, null],
  [{}, 1],
  [1, {}],
])("takes a record for new in which %j has become %j", (...values) => {
  const changes = watch();

  for (const more of values) {
    const member = { name: "a", status: "alive", address: "", tags: {}, more };
    catalogue.update({ members: [member] }, nowMs);
  }

  expect(changes).toHaveLength(2);
});

describe("a reader that suspects the last alive member", () => {
  const suspect = (...suspects: string[]) => catalogue.update({ suspects }, nowMs);

  it("is alone, and presumes that failed members are alive", () => {
    enter("own", [{ ...web, state: "critical" }]);
    suspect("other-balancer");
    expect(catalogue.isAlone).toBe(true);
    suspect();
    for (const name of ["b", "a"]) enter(name, []);
    setStatus("failed", "b", "a");
    const later = watch();

    suspect("other-balancer");
    expect(later).toHaveLength(1);
    catalogue.update({}, nowMs);

    expect(catalogue.presumedAlive().map(({ name }) => name)).toEqual(["a", "b"]);
    expect(later).toHaveLength(1);
  });

  it("has the same set of suspects until they change", () => {
    suspect("a", "b");
    const { suspects } = catalogue;

    suspect("b", "a");
    expect(catalogue.suspects).toBe(suspects);
    suspect("a", "c");
    expect(catalogue.suspects).toEqual(new Set(["a", "c"]));
  });
});

describe("a catalogue that is made of the memories of another", () => {
  function restart(ageMs: number, { areInherited = false } = {}): void {
    const names = catalogue.members().map(({ name }) => name);
    const memories = afterRestart<Member>(
      JSON.parse(JSON.stringify(catalogue.memoriesOf(names, nowMs))),
      { ageMs, areInherited },
    );
    [catalogue, nowMs] = [new Catalogue({ fetchesDocuments: true, makesTries: true }), 0];
    catalogue.keepsMissing = true;
    catalogue.update({ self: "own", memories }, nowMs);
    enter("own", []);
  }

  function exchange(): void {
    enter("other-balancer", []);
    catalogue.keepsMissing = false;
    wait(0);
  }

  function wait(durationMs: number): void {
    nowMs += durationMs;
    if (catalogue.nextDeadlineMs() <= nowMs) catalogue.handleTimeout(nowMs);
  }

  it("has their documents at any age, and loses nobody before the first exchange", () => {
    enter("a", [{ ...web, id: "blue" }]);
    setStatus("failed", "a");

    restart(30 * DAY_MS);
    wait(2 * DAY_MS);
    expect([traffic(), states("a")]).toEqual(["failed-member: a", "blue failed"]);

    exchange();
    expect([traffic(), catalogue.missing]).toEqual(["none", new Set()]);
  });

  it("counts from a failure that it saw, or else from the first start, and no restart renews that", () => {
    for (const name of ["seen", "unseen"]) enter(name, [web]);
    setStatus("failed", "seen");
    restart(10 * HOUR_MS);

    const missing = [13, 1, 8, 2].map((hours) => {
      restart(hours * HOUR_MS);
      exchange();
      return [...catalogue.missing].join();
    });

    expect(missing).toEqual(["seen,unseen", "unseen", "unseen", ""]);
  });

  it("presumes missing members alive for an hour from the start", () => {
    restart(3 * DAY_MS);
    wait(HOUR_MS - 1);
    expect(catalogue.presumedAlive().map(({ name }) => name)).toEqual(["other-balancer"]);
    const changes = watch();

    wait(1);

    expect([catalogue.presumedAlive(), changes.length]).toEqual([[], 1]);
  });

  it("does not list again where a try has failed while the agent saw others", () => {
    for (const name of ["dead", "working"]) enter(name, [web]);
    setStatus("failed", "dead", "working");
    failTries("dead");

    for (const ageMs of [0, HOUR_MS]) restart(ageMs);

    expect([catalogue.isAlone, traffic()]).toEqual([true, "failed-member: working"]);
  });

  it("misses nobody of an image, and keeps its members only while they get traffic", () => {
    enter("old-web", [web]);
    enter("old-db", [{ service: "db", port: 5432 }]);
    restart(HOUR_MS, { areInherited: true });
    restart(0);
    expect([catalogue.missing.size, traffic()]).toEqual([0, "failed-member: old-web"]);

    enter("new-web", [{ ...web, port: 81 }]);
    exchange();
    expect([catalogue.missing.size, ...catalogue.inherited]).toEqual([0, "old-db"]);

    failTries("old-db");
    wait(0);
    expect(catalogue.members().map(({ name }) => name)).toEqual([
      "new-web",
      "other-balancer",
      "own",
    ]);
  });

  it.each([
    ["fails", () => setStatus("failed", "a")],
    ["is missing", () => restart(0)],
  ])("keeps a member that %s after its document has been late for days", (_, lose) => {
    enter("a", [{ ...web, id: "blue" }]);
    const { document } = announce("a", [{ ...web, id: "green", port: 81 }]);
    catalogue.noteQuestion(document.hash, nowMs);
    for (const durationMs of [60_000, 2 * DAY_MS]) wait(durationMs);

    lose();
    restart(0);
    exchange();

    expect(catalogue.service("web")?.serving.map(({ port }) => port)).toContain(81);
  });

  it("does not revive an old primary", () => {
    enter("old", [web]);
    setStatus("failed", "old");
    enter("new", [web]);
    catalogue.handleTimeout((nowMs = 30_000));

    restart(0);

    expect(traffic()).toBe("failed-member: new");
  });
});

describe("very many instances", () => {
  const many = offering(Array.from({ length: 256 }, (_, id) => ({ ...web, id: `${id}` })));
  const arrive = (count: number): void => {
    const members = Array.from({ length: count }, (_, at) => ({
      name: `m${at}`,
      status: "alive",
      address: "10.0.0.1",
      tags: many.tags,
    }));
    catalogue.update({ members }, nowMs);
    deliver(many);
  };

  it("are made in slices", () => {
    catalogue = new Catalogue({ fetchesDocuments: true, sliceSize: 512 });
    arrive(10);
    expect([catalogue.service("web")?.instances.length, catalogue.isWaiting]).toEqual([512, true]);

    while (catalogue.nextDeadlineMs() <= nowMs) catalogue.handleTimeout(nowMs);

    expect([catalogue.service("web")?.instances.length, catalogue.isWaiting]).toEqual([
      2_560,
      false,
    ]);
  });

  it("are left out beyond the limit, until there is room", { timeout: 60_000 }, () => {
    arrive(Math.ceil(CATALOGUE_INSTANCE_LIMIT / 256) + 1);
    const [last = "", ...others] = catalogue.leftOut;
    expect([catalogue.instancesOn(last), others]).toEqual([[], []]);

    catalogue.update({ removed: ["m500"] }, nowMs);
    catalogue.handleTimeout(nowMs);

    expect([catalogue.instancesOn(last).length, catalogue.leftOut.size]).toEqual([256, 0]);
  });
});

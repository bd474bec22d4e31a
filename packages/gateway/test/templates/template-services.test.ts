import { describe, expect, it } from "vitest";
import type { TrustedList } from "../../src/agent/gateway-agent.ts";
import { plainList } from "../../src/agent/trusted-list.ts";
import { Template } from "../../src/templates/template.ts";
import { cutOffList, ip6, member } from "../support/members.ts";

const NAMES = "{% for s in services.web %}{{ s.name }} {% endfor %}";

function render(source: string, list: TrustedList): string {
  return new Template(source, "t").render(list).text;
}

describe("services in a template", () => {
  const list = plainList([
    member("a", { "service.web": "8080:passing", "service.my-db": "5432:critical" }),
    member("b", { "service.Web": "80:warning" }, { address: ip6(2) }),
    member("c", { "service.web": "80:critical", role: "web" }),
    member("d", { "service.web": "80:passing", "serf.drain": "kernel update" }),
    member("e", { "service.web": "80:passing", "serf.drain.web": "" }),
    member("f", { "service.web": "80:passing" }, { status: "failed" }),
    member("g", { role: "web" }, { address: ip6(7) }),
  ]);

  it("are the usable instances, by the name of their member", () => {
    const source =
      "{% for s in services.web %}{{ s.name }} {{ s.address }} {{ s.state }}\n{% endfor %}";

    expect(render(source, list)).toBe(
      "a 10.0.0.1:8080 passing\nb [fd00:0:0:0:0:0:0:2]:80 warning\ng [fd00:0:0:0:0:0:0:7] passing\n",
    );
    expect(JSON.parse(render("{{ services.WEB.first | json }}", list))).toEqual({
      name: "a",
      ip: "10.0.0.1",
      port: 8080,
      address: "10.0.0.1:8080",
      state: "passing",
      tags: { "service.web": "8080:passing", "service.my-db": "5432:critical" },
    });
  });

  it.each([
    ["{{ services.my-db.size }} {{ services.nosuch.size }} {{ services.size }}", "0 0 2"],
    ["{% for s in services %}{{ s[0] }}={{ s[1].size }} {% endfor %}", "my-db=0 web=3 "],
    [
      "{{ members | map: 'services' | map: 'web' | map: 'state' | join }}",
      "passing warning critical draining draining failed passing",
    ],
    [
      "{% for s in members[0].services %}{{ s.name }}:{{ s.port }} {% endfor %}",
      "my-db:5432 web:8080 ",
    ],
    ["{{ members[0].services | where: 'state', 'critical' | map: 'name' }}", "my-db"],
    ["{{ members[0].tags.nosuch }}{{ members[0].services.nosuch.port }}{{ members[99].ip }}", ""],
    ["{{ members | group_by: 'status' | map: 'name' | join }}", "alive failed"],
    ["{{ members[1].ip | host_port: 9100 }}", "[fd00:0:0:0:0:0:0:2]:9100"],
  ])("render %s", (source, text) => {
    const template = new Template(source, "t");

    expect([template.render(list).text, template.doubts()]).toEqual([text, []]);
  });

  const instanceLacks = (field: string): string =>
    `an instance of a service has no "${field}". It has name, ip, port, address, state, tags`;

  it.each([
    ["{% for s in services.web %}{{ s.addr }}{% endfor %}", instanceLacks("addr")],
    [
      "{% for s in services.web %}{% if s.status %}x{% endif %}{% endfor %}",
      instanceLacks("status"),
    ],
    ["{% assign s = services.web | first %}{{ s.host }}", instanceLacks("host")],
    ["{{ services.web | where: 'status', 'alive' | size }}", instanceLacks("status")],
    ["{{ services.web | map: 'addr' | join }}", instanceLacks("addr")],
    ["{{ services.web | sort: 'weight' | size }}", instanceLacks("weight")],
    ["{{ members[0].services.web.status }}", instanceLacks("status")],
    ["{% for m in members %}{{ m.address }}{% endfor %}", 'a member has no "address". It has name'],
    ["{{ members[0].protocol.current }}", `a member's protocol has no "current"`],
    ["{{ services.web.address }}", 'a list of instances has no "address". Take one item'],
    ["{{ members.a.ip }}", 'the list of members has no "a"'],
    ["{% for s in services %}{{ s.name }}{% endfor %}", 'and its instances has no "name"'],
    ["{% for s in services.web %}{{ s.adress }}{% endfor %}", 'Did you mean "address"?'],
  ])("do not have what %s reads, which is said once", (source, doubt) => {
    const template = new Template(source, "t");

    template.render(list);

    expect(template.doubts()).toEqual([expect.stringContaining(doubt)]);
  });

  it("keep a member with an odd name if the template makes a word of it", () => {
    const odd = plainList(["a b", "web/2"].map((name) => member(name, { role: "web" })));

    expect(render(NAMES, odd)).toBe("web/2 ");
    expect(render(NAMES.replace("name", "name | word"), odd)).toBe("a__20b web__2f2 ");
  });
});

describe("a template beside an agent that is cut off", () => {
  const failed = { status: "failed" };
  const others = [
    member("critical", { role: "web", "service.web": "80:critical" }, failed),
    member("drained", { role: "web", "serf.drain": "x" }, failed),
    member("good", { role: "web" }, failed),
    member("left", { role: "web" }, { status: "left" }),
  ];
  const alive =
    '{{ members.size }}: {% for m in members %}{% if m.tags.role == "web" and m.status == "alive" %}{{ m.name }} {% endif %}{% endfor %}';

  it("lists those that were usable instead of nobody", () => {
    const list = cutOffList([...others, member("own")]);

    expect([render(NAMES, list), render(alive, list)]).toEqual(["good ", "5: good "]);
  });

  it("lists no failed member while its own is usable", () => {
    const list = cutOffList([...others, member("own", { role: "web" })]);

    expect([render(NAMES, list), render(alive, list)]).toEqual(["own ", "5: own "]);
  });

  it("shows the true status to a template that prints it", () => {
    expect(render("{{ members[2].status }}", cutOffList([...others, member("own")]))).toBe(
      "failed",
    );
  });
});

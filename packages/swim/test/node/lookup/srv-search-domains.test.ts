import { describe, expect, it } from "vitest";
import { parseResolverFile, searchedNames } from "../../../src/node/lookup/resolv-conf.ts";

describe("SRV search domains (resolv.conf(5))", () => {
  const pod =
    "# made by the kubelet\r\nnameserver 10.96.0.10\r\nnameserver fd00::a\r\ndomain old\r\nsearch prod.svc.cluster.local  cluster.local ; two\r\noptions timeout:1 ndots:5\r\n";

  it("reads servers, the last search list and ndots", () => {
    expect(parseResolverFile(pod)).toEqual({
      servers: ["10.96.0.10:53", "[fd00::a]:53"],
      searchDomains: ["prod.svc.cluster.local", "cluster.local"],
      ndots: 5,
    });
  });

  it.each([
    [
      pod,
      "_s._tcp.serf",
      ["_s._tcp.serf.prod.svc.cluster.local", "_s._tcp.serf.cluster.local", "_s._tcp.serf"],
    ],
    [pod, "_s._tcp.serf.", ["_s._tcp.serf."]],
    ["search example.com", "_s._tcp", ["_s._tcp", "_s._tcp.example.com"]],
    ["search .", "_s._tcp", ["_s._tcp"]],
  ])(
    "applies search domains in the same order as the system resolver (%#)",
    (file, name, names) => {
      expect(searchedNames(name, parseResolverFile(file))).toEqual(names);
    },
  );
});

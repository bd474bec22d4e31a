import { ServiceError } from "@x/services";
import { describe, expect, it } from "vitest";
import { rejectionLine } from "../../src/consul/rejected-registrations.ts";
import { startConsulAgent } from "../support/consul-agent.ts";
import { places } from "../support/real-agent.ts";

const SECRET_URL = "redis://:s3cret@db.internal:6379";

function line(what: string, reason: string): string {
  return `HTTP: Rejected the registration of ${what} from 127.0.0.1 on the Consul API: ${reason}`;
}

describe("a rejected registration", () => {
  it.each(places)("is logged by the %s with its name, field and reason", async (place) => {
    const { put, lines } = await startConsulAgent(place);
    const Check = { CheckID: "s3cret", TTL: "1m" };
    expect(await put("service/register", { Name: "web", Check })).toBe(200);

    await put("service/register", { Name: "db", Check });
    await put("service/register", { Name: "db", Port: SECRET_URL });
    await put("service/register", { Name: "db", Check: { Args: ["mysql", "-ps3cret"] } });
    await put("service/register", { Name: "db", Connect: { Native: true } });
    await put("service/register", { Name: SECRET_URL });
    await put("check/register", { Name: "disk", TTL: "1m", ServiceID: "s3cret" });

    expect(lines).toEqual([
      line('service "db"', "'check_id' is already used by another instance or by the member"),
      line('service "db"', "'port' must be an integer from 1 to 65535"),
      line('service "db"', "script checks are only allowed in the agent's configuration"),
      line('service "db"', "'connect' is not supported"),
      line(
        "a service",
        "'name' must be 1 to 63 letters, digits, - and _, optionally separated by single dots",
      ),
      line('check "disk"', "'service_id' is not an instance on this member"),
    ]);
  });

  it("is logged if the member has reached a limit", async () => {
    const { put, lines } = await startConsulAgent();

    for (const Name of ["web", "db"])
      await put("service/register", { Name, Tags: ["x".repeat(40_000)] });

    expect(lines).toEqual([
      line('service "db"', "the names, tags and meta of all instances would exceed 65536 bytes"),
    ]);
  });

  it("is logged if it never reaches the agent", async () => {
    const { put, lines } = await startConsulAgent();

    await put("service/register", '{"Token": s3cret}');
    await put("service/register", ["s3cret"]);
    await put("service/register?dc=dc1?token=s3cret", {});
    await put("service/register?replace-existing-checks=1?token=s3cret", {});
    await put("service/register", {}, { host: "s3cret" });
    await put("service/register", {}, { origin: SECRET_URL });
    await put("service/register", {}, { "x-consul-token": "" });
    await put("service/register", {}, { "x-consul-token": "read" });

    expect(lines).toEqual(
      [
        "the body is not valid JSON",
        "the body is not a JSON object",
        'unknown datacenter in ?dc: the only one is "dc1" (-consul-datacenter)',
        "?replace-existing-checks must be true or false",
        "the name in the Host header is not in http_names",
        "the origin is not in http_names",
        "no token was sent",
        "the token lacks the 'services' permission",
      ].map((reason) => line("a service", reason)),
    );
  });

  it("is logged once if it is retried with random IDs", async () => {
    const { put, lines } = await startConsulAgent();

    for (const ID of ["web-4f1c", "web-9a07"])
      await put("service/register", { Name: "web", ID, Port: -1 });

    expect(lines).toHaveLength(1);
  });

  it("is logged without the message of a HashiCorp Serf agent", () => {
    const error = new ServiceError("refused", `'port' must be an integer, got ${SECRET_URL}`);

    const text = rejectionLine({ kind: "service", address: "::1", body: { Name: "db" }, error });

    expect(text).toMatch(/"db".*'refused'/);
    expect(text).not.toContain("s3cret");
  });
});

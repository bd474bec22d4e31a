/** Changes the local instances through the Consul API, and reads the result from it. */
import { describe, expect, it } from "vitest";
import { startConsulAgent } from "../support/consul-agent.ts";
import { places } from "../support/real-agent.ts";

describe.each(places)("the Consul API of the %s", (place) => {
  /** Starts an agent with the passing instances `blue` and `green` of `web`. */
  async function start() {
    const consul = await startConsulAgent(place);
    const Check = { TTL: "1h", Status: "passing" };
    for (const ID of ["blue", "green"])
      await consul.put("service/register", { Name: "web", ID, Check });
    async function health(path: string): Promise<string> {
      const url = `${consul.url}v1/agent/health/service/${path}?format=text&token=read`;
      const response = await fetch(url);
      return `${response.status} ${await response.text()}`;
    }
    return { ...consul, health };
  }

  it("reports the state of each heartbeat, and the worst state of a service", async () => {
    const { put, health } = await start();

    for (const [word, expected] of [
      ["warn", "429 warning"],
      ["fail", "503 critical"],
      ["pass", "200 passing"],
    ]) {
      await put(`check/${word}/service:blue`, "");

      expect([await health("id/blue"), await health("name/web")]).toEqual([expected, expected]);
      expect(await health("id/green")).toBe("200 passing");
    }
  });

  it("ends an instance's maintenance on request, or if its check is deregistered", async () => {
    const { put, health } = await start();

    for (const end of [
      "service/maintenance/blue?enable=false",
      "check/deregister/_service_maintenance:blue",
    ]) {
      await put("service/maintenance/blue?enable=true", "");
      expect(await health("id/blue")).toBe("503 maintenance");
      expect(await health("id/green")).toBe("200 passing");

      await put(end, "");
      expect(await health("id/blue")).toBe("200 passing");
    }
  });

  it("deregisters a check or an instance by its ID, and accepts an unknown ID", async () => {
    const { put, services } = await start();

    const statuses = [
      await put("service/deregister/web", ""),
      await put("check/deregister/unknown", ""),
      await put("service/deregister/blue", ""),
      await put("check/deregister/service:green", ""),
    ];

    expect(statuses).toEqual([200, 200, 200, 200]);
    expect((await services.list()).instances).toMatchObject([{ id: "green", checks: [] }]);
  });
});

import { describe, expect, it } from "vitest";
import { HttpApp } from "../../../src/http/server/http-app.ts";
import { member } from "../../support/members.ts";
import { OpenApiCheckedClient } from "../../support/openapi-checked-client.ts";
import { ScriptedAgent } from "../../support/scripted-agent.ts";

const failed = (name: string) => member(name, {}, { status: "failed" });

describe("GET /v1/keys", () => {
  it("lists a silent member that was declared failed during the operation", async () => {
    const agent = new ScriptedAgent();
    const api = new OpenApiCheckedClient(
      new HttpApp({ agent, token: "all", names: [], onFault: () => {} }),
    );
    agent.list = [member("a"), member("hung"), failed("old")];
    agent.answers = [{ kind: "ack", from: "a" }];
    agent.listKeys = async () => {
      agent.list = [member("a"), failed("hung"), failed("old")];
      return { ...agent.keyOutcome, memberCount: 2, error: "1/2 nodes reported success" };
    };

    const { text } = await api.ask("GET", "/v1/keys", undefined, { authorization: "Bearer all" });

    expect(JSON.parse(text)).toHaveProperty("messages", { hung: "No answer in time" });
  });
});

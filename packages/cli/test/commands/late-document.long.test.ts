/** Tests that a one-shot render keeps waiting for a service document when responses are lost. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { announcement, documentResponse, instanceFields } from "@x/services/internal";
import { hashedDocument } from "@x/services/node";
import { until } from "@x/test-support";
import { it } from "vitest";
import { FakeAgent, member, response } from "../support/fake-agent.ts";

/**
 * The number of document queries that get no response. This delays the service document until the
 * catalogue treats it as overdue, which must not stop `serf render` from waiting for it.
 */
const LOST_RESPONSES = 4;

it.concurrent.for(["-dry", "-once"])(
  "render %s waits for an overdue service document",
  async (flag, { expect, onTestFinished }) => {
    const agent = await FakeAgent.start();
    const directory = mkdtempSync(join(tmpdir(), "late-document-"));
    onTestFinished(() => agent.close());
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const fields = instanceFields({ service: "web", id: "blue", port: 80, weight: 7 });
    const document = hashedDocument([fields]);
    const instances = [{ fields, state: "passing" as const }];
    const { tags } = announcement({ instances, hash: document.hash, otherTags: {} });
    agent.memberList = [member("lb"), member("web-1", { tags })];
    const [source, target] = [join(directory, "in"), join(directory, "out")];
    writeFileSync(source, "{% for s in services.web %}{{ s.id }} {{ s.weight }}{% endfor %}");

    const ends = agent.serf(["render", flag, `-template=${source}:${target}`]);
    const queries = () => agent.asked.filter(([method]) => method === "query");
    await until("the first answers are lost", () => queries().length >= LOST_RESPONSES);
    const page = documentResponse(Buffer.from(`${document.hash} 0`), document, 1_000);
    agent.answers = [response("web-1", page ?? "")];
    const { exitCode, stdout } = await ends;

    expect(exitCode).toBe(0);
    expect(flag === "-dry" ? stdout : readFileSync(target, "utf8")).toContain("blue 7");
  },
);

import { createPrivateKey } from "node:crypto";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "node:tls";
import { afterAll, describe, expect, it } from "vitest";
import { type HttpSecretSources, readHttpSecrets } from "../../src/http/http-secrets.ts";
import { writeCertificate } from "@x/test-support/certificates";
import { type RawClient, rawClient, serve, soon } from "../support/http-harness.ts";

const directory = mkdtempSync(join(tmpdir(), "serf-secrets-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const [old, renewed] = [writeCertificate(directory, "old"), writeCertificate(directory, "renewed")];
const expired = writeCertificate(directory, "expired", -1);
const NOTHING = { httpReadToken: "", httpReadTokenFile: "", httpCertFile: "", httpKeyFile: "" };

function read(sources: Partial<HttpSecretSources>): ReturnType<typeof readHttpSecrets> {
  return readHttpSecrets({ ...NOTHING, ...sources });
}

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

/** Sends an HTTPS request from a client that trusts only the certificate `trusted`. */
function sendRequest(port: number, trusted: typeof old, path: string, token = ""): RawClient {
  const socket = connect({ port, host: "127.0.0.1", ca: readFileSync(trusted.httpCertFile) });
  return rawClient(socket, `GET ${path} HTTP/1.1\r\nAuthorization: Bearer ${token}\r\n\r\n`);
}

/**
 * Whether the server presents the certificate `trusted`, tested with a client that trusts no other
 * certificate.
 */
async function presentsCertificate(port: number, trusted: typeof old): Promise<boolean> {
  const client = sendRequest(port, trusted, "/healthz");
  const text = await client.firstText;
  client.socket.destroy();
  return text.includes("200 OK");
}

describe("the HTTP secret files", () => {
  it.each<[string, (text: string) => string | Buffer]>([
    ["with a BOM and CRLF", (text) => `\ufeff${text.replaceAll("\n", "\r\n")}`],
    ["as UTF-16", (text) => Buffer.from(`\ufeff${text}`, "utf16le")],
    ["indented", (text) => text.replaceAll(/^/gm, "    ")],
    ["without the last line break", (text) => text.trim()],
  ])("give the same values when saved %s", async (_, save) => {
    const saved = {
      httpReadTokenFile: file("token", save("pässword\n")),
      httpCertFile: file("cert", save(readFileSync(old.httpCertFile, "utf8"))),
      httpKeyFile: file("key", save(readFileSync(old.httpKeyFile, "utf8"))),
    };

    const { cert, key } = (await read(old)).tls ?? {};

    expect(await read(saved)).toMatchObject({ readToken: "pässword", tls: { cert, key } });
  });

  const locked = createPrivateKey(readFileSync(old.httpKeyFile)).export({
    type: "pkcs8",
    format: "pem",
    cipher: "aes-128-cbc",
    passphrase: "secret",
  });

  const damagedChain = `${readFileSync(old.httpCertFile, "utf8")}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`;

  it.each<[string, Partial<HttpSecretSources>]>([
    ["needs both", { httpCertFile: old.httpCertFile }],
    [
      "contains no PEM certificate",
      { httpCertFile: old.httpKeyFile, httpKeyFile: old.httpCertFile },
    ],
    ["contains no PEM private key", { ...old, httpKeyFile: old.httpCertFile }],
    ["does not match", { ...old, httpKeyFile: renewed.httpKeyFile }],
    ["has a passphrase", { ...old, httpKeyFile: file("locked", locked) }],
    ["chain cannot be used", { ...old, httpCertFile: file("chain", damagedChain) }],
    ["http_cert_file: ENOENT", { ...old, httpCertFile: join(directory, "none") }],
    ["contains no token", { httpReadTokenFile: file("empty", " \n") }],
    ["must be one line", { httpReadTokenFile: file("two", "# for Prometheus\nsecret\n") }],
  ])("are rejected with a message that contains %j", async (words, sources) => {
    await expect(read(sources)).rejects.toThrow(words);
  });
});

describe("HTTPS", () => {
  it("responds to a half-closed client", async () => {
    const { agent, port } = await serve(await read(old));
    agent.stats = () => delay(20, { agent: { name: "late" } });
    const client = sendRequest(port, old, "/v1/agent");

    client.socket.end();

    await expect.poll(client.isClosed, soon).toBe(true);
    expect(client.text()).toContain('"late"');
  });

  it("closes connections that are silent before or after the handshake", async () => {
    const { port, talk } = await serve({ ...(await read(old)), limits: { requestMs: 300 } });
    const ca = readFileSync(old.httpCertFile);

    const clients = [talk(""), rawClient(connect({ port, host: "127.0.0.1", ca }), "")];

    for (const { isClosed } of clients) await expect.poll(isClosed, soon).toBe(true);
  });
});

describe("a certificate", () => {
  const limits = { renewalMs: 5 };

  /**
   * Puts the certificate and key files behind a directory symlink, as Kubernetes does when it
   * mounts a secret.
   */
  function mount(first: typeof old): typeof old & { renew: (next: typeof old) => void } {
    const link = join(mkdtempSync(join(directory, "mount-")), "..data");
    let count = 0;
    const renew = ({ httpCertFile, httpKeyFile }: typeof old): void => {
      const version = `${link}-${(count += 1)}`;
      mkdirSync(version);
      copyFileSync(httpCertFile, join(version, "tls.crt"));
      copyFileSync(httpKeyFile, join(version, "tls.key"));
      symlinkSync(version, `${link}-new`);
      renameSync(`${link}-new`, link);
    };
    renew(first);
    return { httpCertFile: join(link, "tls.crt"), httpKeyFile: join(link, "tls.key"), renew };
  }

  it("that has expired is served with a warning, until its file is renewed", async () => {
    const files = mount(expired);
    const { port, warnings } = await serve({ ...(await read(files)), limits });
    expect(warnings).toEqual([expect.stringMatching(/expired on \d{4}-.*renew/)]);

    files.renew(renewed);

    await expect.poll(() => presentsCertificate(port, renewed), soon).toBe(true);
    expect(warnings).toHaveLength(1);
  });

  it.each([
    ["expired on", expired],
    ["does not match", { ...renewed, httpKeyFile: old.httpKeyFile }],
  ])("stays in use if its replacement %s", async (problem, next) => {
    const files = mount(old);
    const { port, warnings } = await serve({ ...(await read(files)), limits });

    files.renew(next);

    await expect.poll(() => warnings, soon).toEqual([expect.stringContaining(problem)]);
    expect(await presentsCertificate(port, old)).toBe(true);
    files.renew(renewed);
    await expect.poll(() => presentsCertificate(port, renewed), soon).toBe(true);
    expect(warnings).toHaveLength(1);
  });

  it("exposes its remaining lifetime as a metric", async () => {
    const client = sendRequest((await serve(await read(old))).port, old, "/metrics");
    const seconds = (): number =>
      Number(/^serf_http_certificate_remaining_seconds (.*)$/m.exec(client.text())?.[1]);

    await expect.poll(() => seconds() / 86_400, soon).toBeCloseTo(2, 1);
    client.socket.destroy();
  });
});

describe("a reload", () => {
  it("keeps the certificate if the new one has expired", async () => {
    const { server, port } = await serve(await read(old));
    const secrets = await read(expired);

    expect(() => server.reload({ names: [], ...secrets })).toThrow(/expired\.crt expired on/);

    expect(await presentsCertificate(port, old)).toBe(true);
  });

  it("replaces the certificate without interrupting streams", async () => {
    const { agent, server, port, talk } = await serve(await read(old));
    const stream = sendRequest(port, old, "/v1/events");
    expect(await stream.firstText).toContain("200 OK");

    server.reload({ names: [], ...(await read(renewed)) });

    const clients = [sendRequest(port, renewed, "/healthz"), sendRequest(port, old, "/healthz")];
    const texts = await Promise.all(clients.map(({ firstText }) => firstText));
    expect(texts).toEqual([expect.stringContaining("200 OK"), ""]);
    expect(await talk("GET /healthz HTTP/1.1\r\n\r\n").firstText).toBe("");
    agent.events.push({ event: "user", name: "deploy", fields: { name: "deploy" } });
    await expect.poll(stream.text, soon).toContain("deploy");
    expect(server.url).toBe(`https://127.0.0.1:${port}/`);
    for (const { socket } of [stream, ...clients]) socket.destroy();
    await expect.poll(() => agent.events.readerCount, soon).toBe(0);
  });

  it("replaces the read token and the allowed host names, and ends the streams of the old token", async () => {
    const limits = { wrongTokenMs: 0 };
    const { server, talk } = await serve({ token: "all", readToken: "old", limits });
    const follow = (token: string, host = "localhost"): RawClient =>
      talk(`GET /v1/events HTTP/1.1\r\nHost: ${host}\r\nAuthorization: Bearer ${token}\r\n\r\n`);
    const [reader, operator] = [follow("old"), follow("all")];
    await Promise.all([reader.firstText, operator.firstText]);

    server.reload({ names: ["ops.example.com"], readToken: "new" });

    await expect.poll(reader.isClosed, soon).toBe(true);
    expect(await follow("old").firstText).toContain("HTTP/1.1 401");
    expect(await follow("new", "ops.example.com").firstText).toContain("200 OK");
    expect(operator.isClosed()).toBe(false);
  });

  it("changes nothing if it would turn HTTPS on", async () => {
    const { server, talk } = await serve();
    const secrets = await read({ ...old, httpReadToken: "read" });

    expect(() => server.reload({ names: [], ...secrets })).toThrow("needs a restart");

    expect(await talk("GET /v1/members HTTP/1.1\r\n\r\n").firstText).toContain("200 OK");
  });
});

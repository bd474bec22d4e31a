import { expect, it } from "vitest";
import { maskTokens } from "../../src/handler/mask-token.ts";

const maskToken = (output: Buffer, token: string): Buffer =>
  maskTokens(output, { SERF_SELF_RPC_AUTH: token });

it.each([
  ["abc", "=abc\n", "=***\n"],
  ["a.ü", "      = a.ü", "      = ****"],
  ["a/b=", '": "a\\/b="', '": "*****"'],
  ["a$b", '="a\\$b"', '="****"'],
  ["a'b", `='a'"'"'b'`, "='*******'"],
  ["a'b", "='a'\\''b'", "='******'"],
  ["$a", '="\\$a"', '="\\**"'],
  ["1", "=1\nload=1", "=*\nload=1"],
  ["", "=\n", "=\n"],
])("masks the token %j in %j, and keeps all other bytes", (token, printed, masked) => {
  const output = (text: string): Buffer =>
    Buffer.concat([Buffer.of(0xff), Buffer.from(`SERF_SELF_RPC_AUTH${text}`)]);

  expect(maskToken(output(printed), token)).toEqual(output(masked));
});

it("handles a very long token, and one that consists of escape characters", () => {
  const long = "a/+".repeat(20_000);
  const nearMiss = Buffer.from(`SERF_SELF_RPC_AUTH=${"\\".repeat(100)}`);

  expect(maskToken(Buffer.from(`SERF_SELF_RPC_AUTH=${long}`), long).includes("a")).toBe(false);
  expect(maskToken(nearMiss, `${"\\".repeat(50)}x`)).toEqual(nearMiss);
});

it("also masks a token that the agent inherited in SERF_RPC_AUTH", () => {
  const env = { SERF_RPC_AUTH: "other", SERF_SELF_RPC_AUTH: "own" };

  const masked = maskTokens(Buffer.from("SERF_RPC_AUTH=other\nSERF_SELF_RPC_AUTH=own\n"), env);

  expect(masked.toString()).toBe("SERF_RPC_AUTH=*****\nSERF_SELF_RPC_AUTH=***\n");
});

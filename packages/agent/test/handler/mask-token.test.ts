import { expect, it } from "vitest";
import { maskToken } from "../../src/handler/mask-token.ts";

it.each([
  ["abc", "=abc\n", "=***\n"],
  ["a.ü", "      = a.ü", "      = ****"],
  ["a/b=", '": "a\\/b="', '": "*****"'],
  ["a$b", '="a\\$b"', '="****"'],
  ["a'b", `='a'"'"'b'`, "='*******'"],
  ["a'b", "='a'\\''b'", "='******'"],
  ["1", "=1\nload=1", "=*\nload=1"],
  ["", "=\n", "=\n"],
])("masks the token %j in %j, and keeps all other bytes", (token, printed, masked) => {
  const output = (text: string): Buffer =>
    Buffer.concat([Buffer.of(0xff), Buffer.from(`SERF_SELF_RPC_AUTH${text}`)]);

  expect(maskToken(output(printed), token)).toEqual(output(masked));
});

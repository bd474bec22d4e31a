import * as fc from "fast-check";
import { expect, it } from "vitest";
import { defaultAgentConfig } from "../../../src/config/config-keys.ts";
import { readHclEntries, rejectedEntries } from "../../../src/config/loading/hcl-definitions.ts";

const INVALID_PORT = 99_999;

/** Validates one file per service, beside a required service that counts how often it is read. */
function validate(services: readonly { readonly id: number; readonly port: number }[]) {
  const optional = services.flatMap(({ id, port }, index) => {
    const [file, text] = [`${index}.hcl`, `service { name = "app${id}"\n port = ${port} }`];
    return readHclEntries(file, text, []).map((entry) => ({ file, entry }));
  });
  let readCount = 0;
  const required = {
    port: 80,
    get name() {
      readCount += 1;
      return "required";
    },
  };
  const notices: string[] = [];
  const config = { ...defaultAgentConfig, services: [required] };
  const rejected = rejectedEntries(optional, config, { notices, brokenFiles: [] });
  const skipped = optional.filter(({ entry }) => rejected.has(entry)).map(({ file }) => file);
  return { skipped, notices, readCount };
}

it("skips exactly the invalid services and the later duplicates, and names their files", async () => {
  const service = fc.record({ id: fc.nat(6), port: fc.constantFrom(80, 81, INVALID_PORT) });
  await fc.assert(
    fc.property(fc.array(service), (services) => {
      const expected = services.flatMap(({ id }, index) => {
        const winner = services.findIndex((each) => each.id === id && each.port !== INVALID_PORT);
        return index === winner ? [] : `${index}.hcl`;
      });

      const { skipped, notices } = validate(services);

      expect(skipped).toEqual(expected);
      expect(new Set(notices.map((text) => /\d+\.hcl/.exec(text)?.[0]))).toEqual(new Set(expected));
    }),
    { numRuns: 30 },
  );
});

it("finds one invalid service without validating the others once per file", () => {
  const among = (length: number) =>
    validate(Array.from({ length }, (_, id) => ({ id, port: id === 1 ? INVALID_PORT : 80 })));
  const [few, many] = [among(8), among(64)];

  expect(many.skipped).toEqual(["1.hcl"]);
  expect(many.readCount).toBeLessThan(3 * few.readCount);
});

import { expect, it } from "vitest";
import { parseDeclarationFile } from "../src/declaration-file.ts";

/** This has the layout that the compiler emits. */
const { declarations, exports } = parseDeclarationFile(`/** A module. */
export { 
/** See \`Member\`. */
Driver, } from "./driver.ts";
/** @internal */
export declare function helper(glob: "/*", other: "*/"): void;
export interface Member {
    /** Public. */
    readonly name: string;
    /**
     * Not public.
     *
     * @internal
     */
    readonly parts: {
        readonly id: number;
    };
    join(options: {
        /** @internal Not public. */
        readonly willRetry?: boolean;
        readonly replay?: boolean;
    }): void;
}
`);

it("leaves out members that are marked @internal, at any depth", () => {
  expect(declarations.get("Member")?.members).toEqual([
    "readonly name: string",
    "join(options: { readonly replay?: boolean; }): void",
  ]);
});

it("keeps exports that are deprecated or marked @internal", () => {
  expect([...exports.keys()]).toEqual(["Driver", "helper", "Member"]);
  expect(declarations.get("helper")?.head).toBe('function helper(glob: "/*", other: "*/"): void');
});

/** `tsc` checks this file. It is in this package because no other package depends on undici. */
import type { ServiceClientOptions } from "@x/services/node";
import { type Agent, fetch as undiciFetch } from "undici";
import { expectTypeOf, it } from "vitest";

type FetchOption = NonNullable<ServiceClientOptions["fetch"]>;
type PlainFetch = (url: string, init: RequestInit) => Promise<Response>;

it("the fetch option of serviceClient accepts undici's fetch, with or without a wrapper", () => {
  const through =
    (dispatcher: Agent): FetchOption =>
    (url, init) =>
      undiciFetch(url, { ...init, dispatcher });
  expectTypeOf(through).returns.toExtend<FetchOption>();
  expectTypeOf(undiciFetch).toExtend<FetchOption>();
});

it("the fetch option of serviceClient is interchangeable with a function of the global types", () => {
  expectTypeOf<PlainFetch>().toExtend<FetchOption>();
  expectTypeOf<FetchOption>().toExtend<PlainFetch>();
});

/** The error of a join that has reached nobody, with advice that fits the reasons. */
import { SwimError, type SeedFailure } from "../../errors.ts";
import type { AddressOutcome, AddressOutcomeKind } from "./address-outcome.ts";

const TO_CHECK: Partial<Record<AddressOutcomeKind, string>> = {
  "wrong-key": "that all members have the same key",
  "other-label": "that all members have the same label",
  failed: "what the seed has answered",
};

/** @param addresses - as they were given. The error lists its failures in this order. */
export function noSeedAnswered(
  addresses: readonly string[],
  unsorted: readonly SeedFailure[],
  outcomes: readonly AddressOutcome[],
): SwimError {
  const places = new Map(addresses.map((text, place) => [text, place]));
  const failures = unsorted.toSorted(
    (a, b) => (places.get(a.text) ?? 0) - (places.get(b.text) ?? 0),
  );
  const advice = new Set(outcomes.map(({ kind }) => TO_CHECK[kind] ?? "the addresses"));
  const [first] = failures;
  const reason = first === undefined ? "" : `; ${first.text}: ${first.message}`;
  return new SwimError(
    "no-seed-answered",
    `no seed answered (${failures.length} tried): check ${[...advice].join(", and ")}${reason}`,
    { failures },
  );
}

import { expect, it } from "vitest";
import { RecordFeed } from "../../src/records/record-feed.ts";

it("passes each record to every listener, until that listener unsubscribes", () => {
  const feed = new RecordFeed(1);
  const seen: string[] = [];
  const unsubscribe = feed.subscribe(({ name }) => seen.push(`first: ${name}`));
  feed.subscribe(({ name }) => seen.push(`second: ${name}`));

  feed.push({ event: "user", name: "a", fields: {} });
  unsubscribe();
  feed.push({ event: "user", name: "b", fields: {} });

  expect(seen).toEqual(["first: a", "second: a", "second: b"]);
});

import { startSwim } from "@x/swim/node";
import { expect, it, onTestFinished } from "vitest";

it.each([
  { count: 1_500, bytes: 100 },
  { count: 400, bytes: 100_000 },
])(
  "a burst of $count reliable messages of $bytes bytes arrives, and nobody is suspected",
  async ({ bytes, count }) => {
    const reported = new Set<string>();
    const start = async (name: string) => {
      const member = await startSwim({
        name,
        bind: "127.0.0.1:0",
        onReport: ({ kind }) => void reported.add(kind),
      });
      onTestFinished(() => member.close());
      return member;
    };
    const [sender, receiver] = [await start("sender"), await start("receiver")];
    const { address, port } = receiver.localMember.endpoint;
    await sender.join([`${address}:${port}`]);
    const events = receiver.events({ bufferLimit: 2 * count });
    const payload = Uint8Array.from({ length: bytes }, (_, index) => (index * index) % 251);

    await Promise.all(
      Array.from({ length: count }, () => sender.sendReliable("receiver", payload)),
    );

    const kinds: string[] = [];
    for await (const { kind } of events) if (kinds.push(kind) === count) break;
    expect(new Set(kinds)).toEqual(new Set(["user-message"]));
    expect([...reported].filter((kind) => /failed|rejected|refuting/.test(kind))).toEqual([]);
  },
);

import { TransmitLimitedQueue } from "@x/gossip-broadcast";

interface Update {
  readonly key: string;
  readonly version: number;
  readonly value: string;
}

class Member {
  readonly state = new Map<string, Update>();
  readonly queue = new TransmitLimitedQueue({
    retransmitMultiplier: 4,
    memberCount: () => members.length,
    maxPayloadBytes: 1398, // the packet size, less the overhead of one message
  });

  // Forward an update only if it is new. Otherwise it would circulate for ever.
  apply(update: Update): void {
    if (update.version <= (this.state.get(update.key)?.version ?? 0)) return;
    this.state.set(update.key, update);
    const payload = new TextEncoder().encode(JSON.stringify(update));
    this.queue.enqueue({ key: update.key, payload }); // replaces a queued older version
  }

  receive(packet: readonly Uint8Array[]): void {
    for (const payload of packet) this.apply(JSON.parse(new TextDecoder().decode(payload)));
  }

  // Call this often, such as every 200 ms. A packet has 1400 bytes, and 2 of overhead per message.
  gossip(): void {
    for (let count = 0; count < 3; count++) this.randomPeer().receive(this.queue.take(2, 1400));
  }

  // Anti-entropy recovers what gossip has missed. Call this rarely, such as every 30 s.
  pull(): void {
    for (const update of this.randomPeer().state.values()) this.apply(update);
  }

  randomPeer(): Member {
    const peers = members.filter((member) => member !== this);
    return peers[Math.floor(Math.random() * peers.length)] ?? this;
  }
}

const members: Member[] = Array.from({ length: 50 }, () => new Member());
const informed = () => members.filter(({ state }) => state.get("door")?.value === "shut").length;

members[0]?.apply({ key: "door", version: 1, value: "open" });
members[0]?.apply({ key: "door", version: 2, value: "shut" });
while (members.some(({ queue }) => queue.size > 0)) for (const member of members) member.gossip();
console.log(`after gossip: ${informed()} of 50`);

for (const member of members) member.pull();
console.log(`after anti-entropy: ${informed()} of 50`);

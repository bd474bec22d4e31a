import { TransmitLimitedQueue } from "@x/gossip-broadcast";

const members = ["ann", "ben", "eve"];
const queue = new TransmitLimitedQueue({
  retransmitMultiplier: 2,
  memberCount: () => members.length,
});

queue.enqueue({ key: "door", payload: new TextEncoder().encode("the door is open") });
queue.enqueue({
  key: "door", // replaces the queued message with the same key
  payload: new TextEncoder().encode("the door is shut"),
  finished: (reason) => console.log(`finished: ${reason}`),
});

for (const member of members) {
  const packet = queue.take(2, 1400); // 2 bytes of overhead per message, 1400 bytes in total
  console.log(
    member,
    packet.map((payload) => new TextDecoder().decode(payload)),
  );
}

/**
 * A member without a protocol: the sockets, the traffic and the log lines of an agent, and nothing else.
 *
 * `node bare-member.cjs`: prints its two ports. A client sends tasks to the second one, and gets an answer to each.
 */
"use strict";
const { createSocket } = require("node:dgram");
const { connect, createServer } = require("node:net");

const host = "127.0.0.1";
const datagram = Buffer.alloc(170);
const state = Buffer.alloc(2_000);

const lookup = (address, _options, found) => found(null, address, 4);
const datagrams = createSocket({ type: "udp4", lookup }).on("message", () => {});
const members = createServer((stream) => stream.once("data", () => stream.end(state)));
const clients = createServer((client) => {
  client.on("data", (task) => carryOut(JSON.parse(task), () => client.write(state)));
});
clients.listen(0, host, () => {
  members.listen(0, host, () => {
    const { port } = members.address();
    datagrams.bind(port, host, () => process.stdout.write(`${port} ${clients.address().port}\n`));
  });
});

/** Exchanges state with one member, and then sends datagrams to random ones at a constant rate. */
function carryOut({ ports, count, everyMs, joinPort }, answer) {
  if (joinPort === undefined) answer();
  else {
    const stream = connect(joinPort, host).once("data", () => {
      process.stdout.write(ports.map((port) => `joined: ${port}\n`).join(""));
      answer();
    });
    stream.write(state);
  }
  if (count === 0) return;
  let left = count;
  const timer = setInterval(() => {
    datagrams.send(datagram, ports[Math.floor(Math.random() * ports.length)], host);
    left -= 1;
    if (left === 0) clearInterval(timer);
  }, everyMs);
}

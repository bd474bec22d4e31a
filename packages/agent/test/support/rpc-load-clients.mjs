/**
 * Runs many RPC clients in one process. Half of them stop reading once their stream is open. The
 * clients only count bytes, because the time to decode millions of records would dominate the test.
 *
 * The arguments are the RPC port and the number of clients. The process responds to every IPC
 * message with `{ granted, readBytes }`: the number of clients whose stream was accepted, and the
 * total bytes received by the reading clients. The message `"stop"` also makes the reading clients
 * stop their streams.
 */
import { connect } from "node:net";
import { encode } from "@msgpack/msgpack";

/** The combined size of the server's responses to the `handshake` and `stream` commands. */
const GREETING_BYTES = 26;

const [port, clientCount] = process.argv.slice(2).map(Number);
const sockets = Array.from({ length: clientCount }, () => connect(port, "127.0.0.1"));

function send(socket, ...values) {
  socket.write(Buffer.concat(values.map((value) => encode(value))));
}

for (const [index, socket] of sockets.entries()) {
  const stopsReading = index % 2 === 1;
  socket.on("error", () => {});
  socket.on("data", () => {
    if (stopsReading && socket.bytesRead >= GREETING_BYTES) socket.pause();
  });
  send(socket, { Command: "handshake", Seq: 1 }, { Version: 1 });
  send(socket, { Command: "stream", Seq: 2 }, { Type: "*" });
}

process.on("message", (message) => {
  const readers = sockets.filter((_, index) => index % 2 === 0);
  if (message === "stop") {
    for (const socket of readers) send(socket, { Command: "stop", Seq: 3 }, { Stop: 2 });
  }
  const granted = sockets.filter(({ bytesRead }) => bytesRead >= GREETING_BYTES).length;
  const readBytes = readers.reduce((sum, { bytesRead }) => sum + bytesRead, 0);
  process.send({ granted, readBytes });
});

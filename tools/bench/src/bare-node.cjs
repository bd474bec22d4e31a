"use strict";
// Baseline for the benchmarks, which shows how much startup time and memory Node itself needs. With
// the argument `agent`, this script opens the same sockets as an agent and waits. Otherwise it
// exits immediately.
if (process.argv[2] === "agent") {
  const portOf = (flag) => Number(process.argv.find((arg) => arg.startsWith(flag)).split(":")[1]);
  require("node:dgram").createSocket("udp4").bind(portOf("-bind"), "127.0.0.1");
  for (const flag of ["-bind", "-rpc-addr"]) {
    require("node:net")
      .createServer((socket) => socket.destroy())
      .listen(portOf(flag), "127.0.0.1");
  }
}

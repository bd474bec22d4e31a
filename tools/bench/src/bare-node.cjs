"use strict";
// What Node needs without any program of ours. As `agent` it opens an agent's sockets and waits.
// As any other command it ends at once.
if (process.argv[2] === "agent") {
  const portOf = (flag) => Number(process.argv.find((word) => word.startsWith(flag)).split(":")[1]);
  require("node:dgram").createSocket("udp4").bind(portOf("-bind"), "127.0.0.1");
  for (const flag of ["-bind", "-rpc-addr"]) {
    require("node:net")
      .createServer((socket) => socket.destroy())
      .listen(portOf(flag), "127.0.0.1");
  }
}

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";

/**
 * Starts a TCP proxy that can be paused to simulate a suspended agent. Like a suspended process,
 * the paused proxy still accepts connections.
 */
export async function pausable(
  port: number,
): Promise<{ port: number; pause(): void; resume(): void; disconnect(): void }> {
  const sockets: Socket[] = [];
  let isPaused = false;
  const server = createServer((client) => {
    const agent = connect(port, "127.0.0.1");
    for (const socket of [client, agent]) socket.on("error", () => {});
    client.pipe(agent).pipe(client);
    if (isPaused) client.pause();
    sockets.push(client);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const disconnect = (): void => {
    for (const socket of sockets.splice(0)) socket.destroy();
  };
  onTestFinished(() => {
    server.close();
    disconnect();
  });
  return {
    port: (server.address() as AddressInfo).port,
    disconnect,
    pause() {
      isPaused = true;
      for (const socket of sockets) socket.pause();
    },
    resume() {
      isPaused = false;
      for (const socket of sockets) socket.resume();
    },
  };
}

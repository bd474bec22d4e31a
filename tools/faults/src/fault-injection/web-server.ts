/** The kind of response that a web server sends for `/health`. */
export type CheckResponse = "usual" | "busy" | "unavailable" | "folded" | "upgrade-once";

/**
 * The source of a standalone web server, which takes its port as an argument. SIGUSR2 toggles all
 * responses between 200 and 500. Requesting `/answer-checks/ANSWER` changes only the response for
 * `/health`.
 */
export const WEB_SERVER = String.raw`
let isBroken = false;
let answer = "usual";
const checkAnswers = {
  busy: (response) => response.writeHead(429).end(),
  unavailable: (response) => response.writeHead(503).end(),
  folded: ({ socket }) =>
    socket.end("HTTP/1.1 200 OK\r\nContent-Security-Policy: a;\n  b\r\nContent-Length: 0\r\n\r\n"),
  "upgrade-once": ({ socket }) => {
    answer = "usual";
    socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n");
  },
};
process.on("SIGUSR2", () => (isBroken = !isBroken));
require("node:http")
  .createServer((request, response) => {
    answer = /^\/answer-checks\/(.+)/.exec(request.url)?.[1] ?? answer;
    request.resume().on("end", () => {
      if (request.url === "/health" && answer !== "usual") checkAnswers[answer](response);
      else response.writeHead(isBroken ? 500 : 200).end();
    });
  })
  .listen(Number(process.argv[1]));
`;

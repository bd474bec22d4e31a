/** A web server at port 80, as a program of its own. SIGUSR2 switches between 200 and 500. */
export const WEB_SERVER = `
let isBroken = false;
process.on("SIGUSR2", () => (isBroken = !isBroken));
require("node:http")
  .createServer((request, response) => {
    request.resume().on("end", () => response.writeHead(isBroken ? 500 : 200).end());
  })
  .listen(80);
`;

/** `node web.mjs NAME PORT`: a web server that responds with its name. */
import { createServer } from "node:http";

const [, , name, port] = process.argv;
createServer((_request, response) => response.end(`${name}\n`)).listen(Number(port), "127.0.0.1");

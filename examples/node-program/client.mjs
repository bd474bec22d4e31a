import { startSerf } from "@x/serf/node";
import { followServices, serviceClient } from "@x/serf/services/node";

const serf = await startSerf({ name: "client", bind: "127.0.0.1:0", join: process.argv[2] });
const web = serviceClient(await followServices(serf), "web", { attemptTimeoutMs: 1_000 });
const response = await web.fetch("/");
console.log(await response.text());
await serf.leave();
await serf.close();

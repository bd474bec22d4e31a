import { startSerf } from "@x/serf/node";
import { instanceAddress } from "@x/serf/services";
import { followServices } from "@x/serf/services/node";

const serf = await startSerf({ name: "client", bind: "127.0.0.1:0", join: process.argv[2] });
const services = await followServices(serf);
const [nearest] = await services.nearest("web");
console.log(await (await fetch(`http://${instanceAddress(nearest)}/`)).text());
await serf.leave();
await serf.close();

import { loadavg } from "node:os";
import { startSerf } from "@x/serf/node";
import { defineEvent, defineQuery } from "@x/serf/typed";

const deploy = defineEvent<{ version: string }>("deploy");
const load = defineQuery<null, number[]>("load");
const serf = await startSerf({ name: "web-1", bind: "127.0.0.1:0" });

void load.answer(serf, () => loadavg());
for await (const { from, value } of load.ask(serf, null)) console.log(from, value[0]);
console.log(await load.askMember(serf, "web-1", null));

const deploys = deploy.receive(serf);
deploy.send(serf, { version: "1.4.2" });
for await (const { value } of deploys) {
  console.log(`deploying ${value.version}`);
  break;
}
await serf.close();

/** Starts the agent and `serf check` before the machine has the address that the agent advertises. */
import { until } from "@x/test-support";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourCommand } from "@x/test-support/programs";
import { describe, it, onTestFinished } from "vitest";

const ADDRESS = "100.64.0.1";
const SERVICES = ["-service=web:8080", "-service=hidden:8081"];

describe.runIf(canCreateNamespaces())("an advertised address that appears late", () => {
  it.each(["agent", "check"])("moves the checks of serf %s from loopback", async (command) => {
    const machine = await NetworkNamespace.open();
    onTestFinished(() => machine.close());
    const listen = (port: number, host: string): unknown =>
      machine.start(process.execPath, "-e", `http.createServer().listen(${port}, "${host}")`);
    const untilStates = (web: string, hidden: string): Promise<void> =>
      until(`web is ${web} and hidden is ${hidden}`, async () => {
        const members = await machine.run(ourCommand(), "members");
        return members.includes(`8080:${web}`) && members.includes(`8081:${hidden}`);
      });
    listen(8081, "127.0.0.1");
    const flags = [`-advertise=${ADDRESS}`, ...(command === "agent" ? SERVICES : [])];
    await machine.start(ourCommand(), "agent", ...flags).sees("Log data will now stream in");
    if (command === "check") machine.start(ourCommand(), "check", ...SERVICES);
    await untilStates("critical", "passing");

    await machine.shell(`ip addr add ${ADDRESS}/32 dev lo`);
    listen(8080, ADDRESS);

    await untilStates("passing", "critical");
  });
});

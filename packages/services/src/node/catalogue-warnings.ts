/** Tells the operator when a catalogue begins or ends something unusual. */
import {
  type Catalogue,
  CATALOGUE_INSTANCE_LIMIT,
  type LastResort,
  lastResortText,
} from "../internal.ts";

/**
 * `warnRarely` gets the warnings whose number other members decide.
 *
 * @returns a function to call with the services that have changed.
 */
export function catalogueWarnings(
  catalogue: Pick<Catalogue, "presumedAlive" | "leftOut" | "lastResortOf">,
  { warn, warnRarely }: Readonly<Record<"warn" | "warnRarely", (text: string) => void>>,
): (services: Iterable<string>) => void {
  const toldLastResorts = new Map<string, LastResort>();
  let [hasToldCutOff, hasToldLimit] = [false, false];

  function tellOfCutOff(): void {
    const isCutOff = catalogue.presumedAlive().length > 0;
    if (isCutOff === hasToldCutOff) return;
    hasToldCutOff = isCutOff;
    warn(
      isCutOff
        ? "All other members have failed, so this agent may be partitioned. Lists that would be empty " +
            "keep the members that were usable when they failed"
        : "Lists no longer keep members that have failed",
    );
  }

  function tellOfLimit(): void {
    const [name] = catalogue.leftOut;
    if ((name !== undefined) === hasToldLimit) return;
    hasToldLimit = name !== undefined;
    warnRarely(
      name === undefined
        ? "The catalogue has room for all instances again"
        : `The catalogue has reached its limit of ${CATALOGUE_INSTANCE_LIMIT} instances. It omits the instances of ` +
            `the member ${JSON.stringify(name)} and of any other member that does not fit`,
    );
  }

  function tellOfLastResort(name: string): void {
    const lastResort = catalogue.lastResortOf(name);
    if (lastResort === toldLastResorts.get(name)) return;
    const service = `The service ${JSON.stringify(name)}`;
    if (lastResort === undefined) {
      toldLastResorts.delete(name);
      warnRarely(`${service} no longer uses a last resort`);
    } else {
      toldLastResorts.set(name, lastResort);
      warnRarely(
        `${service} has no usable instance. As a last resort, ${lastResortText(lastResort)}`,
      );
    }
  }

  return (services) => {
    tellOfCutOff();
    tellOfLimit();
    for (const name of services) tellOfLastResort(name);
  };
}

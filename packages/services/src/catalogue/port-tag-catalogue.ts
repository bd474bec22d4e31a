/** Service discovery from port tags alone, for consumers that have only a member list. */
import type { TaggedMember } from "../instance/instance.ts";
import { Catalogue } from "./catalogue.ts";
import type { CatalogueService } from "./instance-selection.ts";

/** Builds a catalogue from the members' port tags. Failed members receive no traffic. */
export function portTagCatalogue<Member extends TaggedMember>(
  members: Iterable<Member>,
): Catalogue<Member> {
  const catalogue = new Catalogue<Member>();
  catalogue.update({ members }, 0);
  return catalogue;
}

/** Returns the services advertised in these members' port tags, sorted by name. */
export function servicesOf<Member extends TaggedMember>(
  members: readonly Member[],
): readonly Pick<CatalogueService<Member>, "name" | "instances" | "usableCount">[] {
  const services = portTagCatalogue(members).services();
  return services.map(({ name, instances, usableCount }) => ({ name, instances, usableCount }));
}

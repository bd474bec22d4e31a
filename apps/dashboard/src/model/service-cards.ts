/** Selects the services that get a card when there is no room for all of them. */
import { serviceTerm, termsOf } from "./member-filter.ts";
import type { ServiceView } from "./services.ts";

/** The usual number of cards. */
export const CARDS_SHOWN = 8;
/** How many services an incomplete name can select. */
const PARTIAL_MATCH_LIMIT = 4;

/** Returns the services that a search names, in full or in part. */
export function searchedServices(
  services: readonly ServiceView[],
  search: string,
): ReadonlySet<ServiceView> {
  const find = (wanted: string): ServiceView | undefined =>
    services.find(({ name }) => name.toLowerCase() === wanted);
  const exact: ServiceView[] = [];
  const partial = new Set<ServiceView>();
  for (const term of termsOf(search)) {
    const wanted = serviceTerm(term);
    const named =
      wanted === undefined ? find(term) : (find(wanted) ?? find(wanted.replace(/:[^:]*$/, "")));
    if (named !== undefined) exact.push(named);
    else for (const each of services) if (each.name.toLowerCase().includes(term)) partial.add(each);
  }
  return new Set([...exact, ...[...partial].slice(0, PARTIAL_MATCH_LIMIT)]);
}

/**
 * Returns the least healthy services and the searched ones, in their original order. A searched
 * service takes the place of a healthy one, and never hides a problem.
 */
export function firstCards(
  services: readonly ServiceView[],
  searched: ReadonlySet<ServiceView>,
): readonly ServiceView[] {
  const chosen = new Set(searched);
  for (const service of services.slice(0, CARDS_SHOWN))
    if (service.health !== "healthy" || chosen.size < CARDS_SHOWN) chosen.add(service);
  return services.filter((service) => chosen.has(service));
}

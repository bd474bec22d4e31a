/**
 * Components that show member names. A long host name is abbreviated, with the full name in a
 * tooltip.
 */
import { createContext, type ComponentChild, type Context } from "preact";
import { useContext } from "preact/hooks";
import { countText } from "../model/format-time.ts";

const NAMES_SHOWN = 3;

/** Provides components with shortened member names, such as `web-1`, keyed by full member name. */
export const ShortNames: Context<ReadonlyMap<string, string>> = createContext<
  ReadonlyMap<string, string>
>(new Map());

export function MemberName({ name }: { readonly name: string }): ComponentChild {
  return <bdi title={name}>{useContext(ShortNames).get(name) ?? name}</bdi>;
}

interface MemberLinkProps {
  readonly name: string;
  readonly open: (name: string) => void;
}

/** Renders a member's name as a link that opens the member's side panel. */
export function MemberLink({ name, open }: MemberLinkProps): ComponentChild {
  return (
    <button type="button" class="link" onClick={() => open(name)}>
      <MemberName name={name} />
    </button>
  );
}

/** Renders links to the first few members, followed by a count of the rest. */
export function MemberLinks(props: {
  readonly names: readonly string[];
  readonly open: MemberLinkProps["open"];
}): ComponentChild {
  const { names, open } = props;
  const shown = names.length > NAMES_SHOWN + 1 ? names.slice(0, NAMES_SHOWN) : names;
  return (
    <p class="soft names">
      {shown.map((name) => (
        <MemberLink key={name} name={name} open={open} />
      ))}
      {shown.length < names.length && `and ${countText(names.length - shown.length, "other")}`}
    </p>
  );
}

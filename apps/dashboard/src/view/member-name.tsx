/** The name of a member where room is scarce. Its tooltip and its panel have the whole name. */
import { createContext, type ComponentChild, type Context } from "preact";
import { useContext } from "preact/hooks";
import { countText } from "../model/format-time.ts";

const NAMES_SHOWN = 3;

/** Short names by full names. */
export const ShortNames: Context<ReadonlyMap<string, string>> = createContext<
  ReadonlyMap<string, string>
>(new Map());

export function MemberName({ name }: { readonly name: string }): ComponentChild {
  return <bdi title={name}>{useContext(ShortNames).get(name) ?? name}</bdi>;
}

export interface MemberLinkProps {
  readonly name: string;
  readonly open: (name: string) => void;
}

/** A name that opens the member's panel. */
export function MemberLink({ name, open }: MemberLinkProps): ComponentChild {
  return (
    <button type="button" class="link" onClick={() => open(name)}>
      <MemberName name={name} />
    </button>
  );
}

/** The first few of these members, and how many others there are. */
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

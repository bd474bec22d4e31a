/** The top bar, with the agent's name and the buttons that open the side panels. */
import type { ComponentChild } from "preact";
import type { ClusterModel } from "../model/cluster-model.ts";
import { MemberName } from "./member-name.tsx";
import { PANEL_LABELS, type PanelKind } from "./side-panels.ts";

interface TopBarProps {
  readonly model: ClusterModel;
  readonly panels: readonly PanelKind[];
  readonly show: (kind: PanelKind) => void;
  /** `undefined` if the user has not entered a token. */
  readonly signOut: (() => void) | undefined;
}

export function TopBar({ model, panels, show, signOut }: TopBarProps): ComponentChild {
  const encrypted = model.figures["serf"]?.["encrypted"];
  return (
    <nav class="top-bar" aria-label="Actions">
      <p>
        <Logo />
        <strong>Serf</strong>
        {model.ownName !== undefined && (
          <span class="soft">
            {" "}
            as seen by <MemberName name={model.ownName} />
            {encrypted === "false" && ", not encrypted"}
            {encrypted === "true" && ", encrypted"}
            {!model.status.may.change && ", read-only"}
          </span>
        )}
        {signOut !== undefined && (
          <>
            {" "}
            <button type="button" class="link" onClick={signOut}>
              Sign out
            </button>
          </>
        )}
      </p>
      <div class="buttons">
        {panels.map((kind) => (
          <button
            type="button"
            key={kind}
            aria-label={kind === "help" ? "Help" : undefined}
            onClick={() => show(kind)}
          >
            {PANEL_LABELS[kind]}
          </button>
        ))}
      </div>
    </nav>
  );
}

/** The logo, which depicts three gossiping members. Keep it in sync with `icon.svg`. */
function Logo(): ComponentChild {
  return (
    <svg class="mark" viewBox="0 0 32 32" aria-hidden="true">
      <rect width="32" height="32" rx="8" />
      <path d="M23 8.5h-9.25a3.75 3.75 0 0 0 0 7.5h4.5a3.75 3.75 0 0 1 0 7.5H9" />
      <circle cx="23" cy="8.5" r="3" />
      <circle cx="16" cy="16" r="3" />
      <circle cx="9" cy="23.5" r="3" />
    </svg>
  );
}

/** The form that asks for the agent's API token. The token is stored until the tab is closed. */
import type { ComponentChild } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

interface TokenFormProps {
  readonly wasRefused: boolean;
  readonly unlock: (key: string) => void;
}

export function TokenForm({ wasRefused, unlock }: TokenFormProps): ComponentChild {
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => field.current?.focus(), [wasRefused]);
  return (
    <form
      class="panel unlock"
      onSubmit={(event) => {
        event.preventDefault();
        unlock(field.current?.value ?? "");
      }}
    >
      <h1>This agent requires a token</h1>
      <p class="soft">
        Enter a token from the agent's configuration: <code>rpc_auth</code>, or{" "}
        <code>http_read_token</code> for read-only access.
      </p>
      <label>
        Token
        <input ref={field} type="password" required autocomplete="off" />
      </label>
      {wasRefused && (
        <p class="note note-failed" role="alert">
          The agent does not accept this token. If <code>serf ui</code> serves this page and the
          token has changed, restart <code>serf ui</code> with the new token.
        </p>
      )}
      <button type="submit" class="main">
        Open
      </button>
    </form>
  );
}

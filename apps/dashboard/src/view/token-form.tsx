/** The form that asks for the agent's API token. The token is stored until the tab is closed. */
import type { ComponentChild } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Connection } from "../source/cluster-source.ts";

interface TokenFormProps {
  /** Each response of the agent is a new object. */
  readonly connection: Extract<Connection, { kind: "locked" }>;
  readonly unlock: (key: string) => void;
}

export function TokenForm({ connection, unlock }: TokenFormProps): ComponentChild {
  const field = useRef<HTMLInputElement>(null);
  const [sentOn, setSentOn] = useState<Connection | "edited">();
  const isChecking = sentOn === connection;
  const wasRefused = connection.wasRefused && !isChecking && sentOn !== "edited";
  useLayoutEffect(() => {
    field.current?.focus();
    if (wasRefused) field.current?.select();
  }, [wasRefused]);
  return (
    <form
      class="panel unlock"
      onInput={() => setSentOn("edited")}
      onSubmit={(event) => {
        event.preventDefault();
        setSentOn(connection);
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
        {isChecking ? "Checking …" : "Open"}
      </button>
    </form>
  );
}

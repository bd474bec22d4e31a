/** The form that asks for the agent's API token. The token is stored until the tab is closed. */
import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";

interface TokenFormProps {
  readonly wasRefused: boolean;
  readonly unlock: (key: string) => void;
}

export function TokenForm({ wasRefused, unlock }: TokenFormProps): ComponentChild {
  const [key, setKey] = useState("");
  return (
    <form
      class="panel unlock"
      onSubmit={(event) => {
        event.preventDefault();
        unlock(key);
      }}
    >
      <h1>This agent requires a token</h1>
      <p class="soft">
        Enter a token from the agent's configuration: <code>rpc_auth</code>, or{" "}
        <code>http_read_token</code> for read-only access.
      </p>
      <label>
        Token
        <input
          type="password"
          required
          value={key}
          autocomplete="off"
          onInput={(event) => setKey(event.currentTarget.value)}
        />
      </label>
      {wasRefused && (
        <p class="note note-failed" role="alert">
          The agent does not accept this token.
        </p>
      )}
      <button type="submit" class="main">
        Open
      </button>
    </form>
  );
}

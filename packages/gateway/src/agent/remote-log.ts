/** The log of an agent in another process. */
import type { RecordFeed } from "../records/record-feed.ts";
import { copyStream } from "./followed-stream.ts";
import type { LogSource } from "./log-feeds.ts";
import { logRecord } from "./log-record.ts";
import { type RemoteAddress, RemoteLink } from "./remote-link.ts";

/** Uses its own connection, because the reference allows one monitor per connection. */
export async function followRemoteLog(
  remote: RemoteAddress,
  level: string,
  feed: RecordFeed,
): Promise<LogSource> {
  let hasBeenOpen = false;
  const link: RemoteLink = new RemoteLink(remote, {
    onOpen: async (client) => {
      const lines = client.monitor(level);
      await lines.ready;
      if (hasBeenOpen) feed.pushGap("agent-connection-lost");
      hasBeenOpen = true;
      copyStream(lines, feed, (line) => logRecord(line)).catch((error: unknown) =>
        link.drop(String(error)),
      );
    },
    onLost: () => {},
  });
  await link.tried;
  return link;
}

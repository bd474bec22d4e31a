/** Prints the `serf(1)` man page, which is included in the Debian package. */
import { manPage } from "./man-page.ts";

process.stdout.write(await manPage(new Date().toISOString().slice(0, 10)));

/** Prints `serf(1)`, for the Debian package. */
import { manualPage } from "./manual-page.ts";

process.stdout.write(await manualPage(new Date().toISOString().slice(0, 10)));

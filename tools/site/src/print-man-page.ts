/** Prints `serf(1)`, for the Debian package. */
import { manPage } from "./man-page.ts";

process.stdout.write(await manPage(new Date().toISOString().slice(0, 10)));

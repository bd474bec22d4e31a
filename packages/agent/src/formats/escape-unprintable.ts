/**
 * Re-exports the function that escapes control characters and invalid UTF-8 in untrusted text. The
 * libraries use the same function for their log lines.
 */
export { harmless } from "@x/swim/formatting/internal";

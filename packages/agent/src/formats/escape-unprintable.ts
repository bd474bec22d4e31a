/** Makes untrusted text safe to print. The libraries escape their log lines in the same way. */
export { harmless } from "@x/swim/formatting/internal";

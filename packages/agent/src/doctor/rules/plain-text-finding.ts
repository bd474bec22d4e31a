/** Reports an encryption rollout that has not been completed. */
import type { DoctorFacts } from "../facts/doctor-facts.ts";
import { formatNameList } from "../facts/quoting.ts";
import type { Finding } from "./finding.ts";
import { remedy, restartWith } from "./remedies.ts";

/** Reports the members that have an encryption key, but still accept unencrypted messages. */
export function plainTextFindings({ plainTextAcceptors = [] }: DoctorFacts): readonly Finding[] {
  if (plainTextAcceptors.length === 0) return [];
  const names = formatNameList(plainTextAcceptors);
  return [
    {
      kind: "plain-text",
      member: plainTextAcceptors.join(", "),
      problem: `The encryption key does not protect the cluster yet: unencrypted messages are accepted by ${names}.`,
      evidence: "encrypt_verify_incoming is false, so a peer needs no key to send messages.",
      fix: remedy(
        restartWith(),
        `on ${names}, without encrypt_verify_incoming, once every agent has the key and none sets encrypt_verify_outgoing to false`,
      ),
    },
  ];
}

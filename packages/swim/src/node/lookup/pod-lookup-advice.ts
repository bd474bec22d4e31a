/** Explains the usual reason why a seed name does not resolve in a Kubernetes pod. */

/** Returns a sentence to append to the message, or an empty string outside a pod. */
export function podLookupAdvice(): string {
  return process.env["KUBERNETES_SERVICE_HOST"]
    ? ". A headless Service lists starting pods only if it sets publishNotReadyAddresses: true"
    : "";
}

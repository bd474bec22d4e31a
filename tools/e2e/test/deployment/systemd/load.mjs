/**
 * `node load.mjs ADDRESS...`: sends ten requests a second to each load balancer, and prints one
 * line per result. It stops on SIGTERM or after ten minutes, and waits for the requests in flight.
 */
const INTERVAL_MS = 100;
const DURATION_LIMIT_MS = 600_000;
const TIMEOUT_MS = 20_000;

async function send(address) {
  try {
    // Use POST, because HAProxy would retry a failed GET and so hide the failure.
    const options = {
      method: "POST",
      headers: { connection: "close" },
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
    const response = await fetch(`http://${address}:8080/`, options);
    await response.text();
    console.log(response.ok ? "ok" : `${address}: status ${response.status}`);
  } catch (error) {
    console.log(`${address}: ${error.cause ?? error}`);
  }
}

const timer = setInterval(() => {
  for (const address of process.argv.slice(2)) void send(address);
}, INTERVAL_MS);
process.on("SIGTERM", () => clearInterval(timer));
setTimeout(() => clearInterval(timer), DURATION_LIMIT_MS).unref();

import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";

/**
 * Has `openssl` write a self-signed certificate for the loopback addresses, and its key.
 *
 * @param days - from now until it expires; negative = it has.
 */
export function writeCertificate(
  folder: string,
  name: string,
  days = 2,
): { readonly httpCertFile: string; readonly httpKeyFile: string } {
  const [httpCertFile, httpKeyFile] = [join(folder, `${name}.crt`), join(folder, `${name}.key`)];
  const words = "req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes".split(" ");
  const names = ["-subj", `/CN=${name}`, "-addext", "subjectAltName=IP:127.0.0.1,IP:::1"];
  const input = execFileSync("openssl", [...words, ...names, "-keyout", httpKeyFile], {
    stdio: "pipe",
  });
  const signing = ["x509", "-req", "-copy_extensions", "copy", ...validity(days)];
  execFileSync("openssl", [...signing, "-key", httpKeyFile, "-out", httpCertFile], {
    input,
    stdio: "pipe",
  });
  return { httpCertFile, httpKeyFile };
}

/** Newer versions of OpenSSL refuse negative days, and older ones take no dates. */
function validity(days: number): readonly string[] {
  const { stderr, stdout } = spawnSync("openssl", ["x509", "-help"], { encoding: "utf8" });
  if (days > 0 || !`${stdout}${stderr}`.includes("-not_after")) return ["-days", String(days)];
  const date = (inDays: number): string =>
    new Date(Date.now() + inDays * 86_400_000).toISOString().replaceAll(/[-:T]|\.\d+/g, "");
  return ["-not_before", date(days - 1), "-not_after", date(days)];
}

import { execFileSync } from "node:child_process";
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
  const signing = ["x509", "-req", "-copy_extensions", "copy", "-days", String(days)];
  execFileSync("openssl", [...signing, "-key", httpKeyFile, "-out", httpCertFile], {
    input,
    stdio: "pipe",
  });
  return { httpCertFile, httpKeyFile };
}

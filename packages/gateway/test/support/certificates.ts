import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** Has `openssl` write a self-signed certificate for the loopback addresses, and its key. */
export function writeCertificate(
  folder: string,
  name: string,
): { readonly httpCertFile: string; readonly httpKeyFile: string } {
  const [httpCertFile, httpKeyFile] = [join(folder, `${name}.crt`), join(folder, `${name}.key`)];
  const words = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2".split(" ");
  const names = ["-subj", `/CN=${name}`, "-addext", "subjectAltName=IP:127.0.0.1,IP:::1"];
  const files = ["-out", httpCertFile, "-keyout", httpKeyFile];
  execFileSync("openssl", [...words, ...names, ...files], { stdio: "pipe" });
  return { httpCertFile, httpKeyFile };
}

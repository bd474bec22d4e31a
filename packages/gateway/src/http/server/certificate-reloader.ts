/**
 * The certificate that a server shows, which follows its files.
 *
 * The files are read again and again, and not watched: certbot and Kubernetes renew them by changing
 * a link on their path, which a watch of the file does not notice.
 */
import { certificateDates, certificateFault } from "@x/agent/formats/internal";
import { readRenewal, type TlsIdentity } from "../http-secrets.ts";

export interface CertificateReloaderOptions {
  /** The time between two looks at the files, in milliseconds. */
  readonly intervalMs: number;
  /** Gives the server another certificate. */
  readonly onChange: (identity: TlsIdentity) => void;
  readonly warn: (text: string) => void;
}

export class CertificateReloader {
  readonly #options: CertificateReloaderOptions;
  #identity: TlsIdentity;
  #endMs: number;
  /** `undefined` after `close`. */
  #timer: NodeJS.Timeout | undefined;
  #hasWarnedOfDates = false;
  /** What was wrong with the files at the last look, and at how many in a row. */
  #fileError = { text: "", count: 0 };

  /** One that is not valid now is served too, with a warning: the agent has more to do than HTTP. */
  constructor(identity: TlsIdentity, options: CertificateReloaderOptions) {
    this.#options = options;
    this.#identity = identity;
    this.#endMs = certificateDates(identity.cert).endMs;
    this.#warnOfDates();
    this.#timer = setTimeout(() => void this.#poll(), options.intervalMs).unref();
  }

  /** When it expires, in milliseconds since 1970. */
  get endMs(): number {
    return this.#endMs;
  }

  replace(identity: TlsIdentity): void {
    this.#options.onChange(identity);
    this.#identity = identity;
    this.#endMs = certificateDates(identity.cert).endMs;
    this.#hasWarnedOfDates = false;
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  async #poll(): Promise<void> {
    const served = this.#identity;
    try {
      const renewed = await readRenewal(served);
      // A reload may have named other files meanwhile.
      if (renewed !== undefined && served === this.#identity) this.replace(renewed);
      this.#fileError = { text: "", count: 0 };
    } catch (error) {
      this.#noteFileError((error as Error).message);
    }
    if (Date.now() > this.#endMs) this.#warnOfDates();
    this.#timer?.refresh();
  }

  /** The first look may have come between the writes of the two files, so the second one warns. */
  #noteFileError(text: string): void {
    const count = text === this.#fileError.text ? this.#fileError.count + 1 : 1;
    this.#fileError = { text, count };
    if (count === 2) this.#options.warn(`The previous certificate stays in use: ${text}`);
  }

  #warnOfDates(): void {
    if (this.#hasWarnedOfDates) return;
    const fault = certificateFault(this.#identity.cert, Date.now());
    if (fault === undefined) return;
    this.#hasWarnedOfDates = true;
    this.#options.warn(`The certificate ${fault}, so clients will reject it: renew http_cert_file`);
  }
}

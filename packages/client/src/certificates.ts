import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import { ClientError, isTransient } from "./errors.ts";
import type { CallOptions } from "./options.ts";
import type { AcmeJson, AcmeRequestJson, CertificateJson } from "./types/certificate.ts";
import { waitFor } from "./wait-for.ts";

const RENEWAL_TIMEOUT_MS = 300_000;
const POLL_MS = 200;

/** Automatic route certificates and their certificate authorities (CAs). */
export interface Certificates {
  list(options?: CallOptions): Promise<CertificateJson[]>;
  /** Asks the leader to renew a certificate, without waiting for the result. */
  renew(host: string, options?: CallOptions): Promise<void>;
  /**
   * Waits for a renewal to finish, by default for 5 minutes. Rejects with `refused` if it fails.
   */
  waitForRenewal(host: string, options?: CallOptions): Promise<CertificateJson>;
  /** Returns the root certificate of the swarm's own CA for routes, as PEM. */
  root(options?: CallOptions): Promise<string>;
  /** Returns the ACME account. Rejects with status 404 if none is set. */
  authority(options?: CallOptions): Promise<AcmeJson>;
  /** Creates an account at the ACME CA, or updates the current one. */
  setAuthority(request: AcmeRequestJson, options?: CallOptions): Promise<AcmeJson>;
  /** Removes the ACME account. Its certificates remain, but are not renewed. */
  unsetAuthority(options?: CallOptions): Promise<void>;
}

export function createCertificates(http: Connection): Certificates {
  return {
    list: (options = {}) => http.call(endpoints.listCertificates, options),
    renew: (host, options) =>
      http.call(endpoints.renewCertificate, { ...options, params: { host } }),
    waitForRenewal: (host, options = {}) => waitForRenewal(http, host, options),
    root: async (options = {}) =>
      (await http.call(endpoints.getRootCertificate, options)).Certificate,
    authority: (options = {}) => http.call(endpoints.inspectAcme, options),
    setAuthority: (body, options) => http.call(endpoints.setAcme, { ...options, body }),
    unsetAuthority: (options = {}) => http.call(endpoints.removeAcme, options),
  };
}

async function waitForRenewal(
  http: Connection,
  host: string,
  { signal, timeoutMs = RENEWAL_TIMEOUT_MS }: CallOptions,
): Promise<CertificateJson> {
  const waiting = { clock: http.clock, pollMs: POLL_MS, timeoutMs, signal };
  const renewed = await waitFor(waiting, async () => {
    const found = await http
      .call(endpoints.listCertificates, { signal, query: { host } })
      .catch((error: unknown) => {
        // The renewal survives an election, and a restart of this manager.
        if (!isTransient(error)) throw error;
      });
    const certificate = found?.[0];
    if (found !== undefined && certificate?.InUse !== true) {
      throw new ClientError("refused", `no route uses an automatic certificate for ${host}`);
    }
    if (certificate?.Renewing !== false) return undefined;
    if (certificate.Problem === undefined) return certificate;
    throw new ClientError("refused", `the renewal failed. ${certificate.Summary}`);
  });
  if (renewed !== undefined) return renewed;
  throw new ClientError(
    "timeout",
    `the renewal of ${host} has not finished yet. It continues on the leader`,
  );
}

import { certificateOf, issuersOf } from "@waggle/swarm-state/internal";
import type { Certificate, Issuers, Transaction } from "@waggle/swarm-state";
import type { CertificateAndKey } from "../../ports/crypto.ts";
import type { IssuerPort } from "../../ports/issuer.ts";
import { isPrivateName } from "../../rules/routes/certificate-names.ts";
import { withRenewalTime } from "./outcomes.ts";

/** The id of the singleton issuers object. */
const ISSUERS_ID = "issuers".padStart(25, "0");

export function writeIssuers(tx: Transaction, change: Pick<Issuers, "acme" | "own">): void {
  const issuers = issuersOf(tx);
  if (issuers === undefined) tx.create<Issuers>({ kind: "issuers", id: ISSUERS_ID, ...change });
  else tx.update({ ...issuers, ...change });
}

/**
 * After a key compromise, discards the ACME account and the swarm's own root, and makes all
 * certificates due for renewal.
 */
export function dropExposedIssuers(tx: Transaction): void {
  const issuers = issuersOf(tx);
  if (issuers !== undefined) {
    tx.update({ ...issuers, acme: undefined, own: undefined, exposedUntilMs: tx.nowMs });
  }
}

/**
 * Issues a certificate from the swarm's own CA. For a public name, it serves until the ACME
 * certificate arrives.
 */
export function issueOwn(
  tx: Transaction,
  host: string,
  issuer: IssuerPort,
  newId: () => string,
): void {
  const { certificate: chain, key } = issuer.issue(ownRoot(tx, issuer, newId), host);
  const issued = withRenewalTime({ chain, key, ...issuer.read(chain), orderedAtMs: tx.nowMs });
  const stored = certificateOf(tx, host);
  if (stored === undefined) {
    const fresh = { kind: "certificate", id: newId(), name: host, issued } as const;
    tx.create<Certificate>({ ...fresh, failures: 0, nextAttemptMs: 0 });
  } else tx.update({ ...stored, issued, ...(isPrivateName(host) && { isRequested: undefined }) });
}

function ownRoot(tx: Transaction, issuer: IssuerPort, newId: () => string): CertificateAndKey {
  const stored = issuersOf(tx)?.own;
  if (stored !== undefined) return stored;
  // Browsers confuse roots of the same name.
  const own = issuer.createRoot(`Waggle routes ${newId()}`);
  writeIssuers(tx, { own });
  return own;
}

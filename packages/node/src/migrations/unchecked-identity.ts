// Identity files from before 0.2.0 have no checksum. Fixture: state-5.
import { createPublicKey, sign, verify, X509Certificate } from "node:crypto";
import { readCertificate } from "@waggle/swarm-identity";
import type { Issuer, Trust } from "@waggle/swarm-state";

interface Identity {
  readonly nodeId: string;
  readonly credentials?:
    | { readonly chain: string; readonly key: string; readonly issuer: Issuer }
    | undefined;
  readonly trust?: Trust | undefined;
}

/** Checks that id, key and certificates fit together. May also throw if they do not. */
export function areCredentialsConsistent({ nodeId, credentials, trust }: Identity): boolean {
  if (credentials === undefined || trust === undefined) return true;
  const { chain, key, issuer } = credentials;
  const [own, root] = [new X509Certificate(chain), new X509Certificate(trust.root)];
  const issuerKey = Buffer.from(issuer.publicKey, "base64");
  const probe = Buffer.from(nodeId);
  return (
    readCertificate(chain).nodeId === nodeId &&
    verify("sha256", probe, own.publicKey, sign("sha256", probe, key)) &&
    own.verify(createPublicKey({ key: issuerKey, format: "der", type: "spki" })) &&
    (root.subject !== root.issuer || root.verify(root.publicKey))
  );
}

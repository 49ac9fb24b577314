import { createHash, createPublicKey, sign, verify, X509Certificate } from "node:crypto";
import { readCertificate } from "@waggle/swarm-identity";
import type { Identity } from "./identity.ts";

/** Adds the field `checksum`, which earlier releases ignore. It does not depend on white space. */
export function withChecksum(fields: object): object {
  return { ...fields, checksum: checksumOf(fields) };
}

export function checksumOf(fields: object): string {
  return createHash("sha256").update(JSON.stringify(fields)).digest("hex");
}

/** For files without a checksum: checks that id, key and certificates fit together. May also throw if they do not. */
export function areCredentialsSound({ nodeId, credentials, trust }: Identity): boolean {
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

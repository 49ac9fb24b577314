import { createPublicKey, verify } from "node:crypto";
import { type Entropy, systemEntropy } from "./entropy.ts";
import { IdentityError } from "./errors.ts";
import { REQUEST_LENGTH_MAX } from "./limits.ts";
import {
  bodyOf,
  DerError,
  encode,
  objectId,
  readElements,
  readSingleElement,
  sequence,
  Tag,
} from "./x509/der.ts";
import { hostsExtension } from "./x509/extensions.ts";
import { fromPem, toPem } from "./x509/pem.ts";
import { exportKey, parsePrivateKey } from "./x509/private-key.ts";
import { algorithmOf, signStructure } from "./x509/signer.ts";
import { sha256 } from "./x509/certificate.ts";

/** A certificate signing request (CSR), and its private key. */
export interface CertificateRequest {
  /** The request as PEM (PKCS#10), for the authority. */
  readonly request: string;
  /** The private key as PEM (PKCS#8). It stays on this machine. */
  readonly key: string;
}

/** The public key from a certificate signing request, which is all that the CA uses. */
export interface RequestedKey {
  /** The public key in DER (SPKI). */
  readonly publicKey: Uint8Array;
  /** The SHA-256 of `publicKey` in hexadecimal digits, as in {@link NodeCertificate}. */
  readonly keyHash: string;
}

const LABEL = "CERTIFICATE REQUEST";
const extensionRequest = objectId("1.2.840.113549.1.9.14");

/** The DER prefix of a P-256 public key. The 64 bytes of the curve point follow. */
const publicKeyStart = Buffer.from("3059301306072a8648ce3d020106082a8648ce3d03010703420004", "hex");
const PUBLIC_KEY_BYTES = 91;

/**
 * Creates a request for a certificate. It contains only the public key and the names, and proves
 * that its sender has the private one.
 * @param key the P-256 key as PEM; the default is a new one, which is right for every renewal
 * @param hosts the alternative names, which an ACME authority requires; the default is none
 * @throws IdentityError `bad-request` if `key` is no P-256 key.
 */
export function createCertificateRequest(
  key?: string,
  entropy: Entropy = systemEntropy,
  hosts: readonly string[] = [],
): CertificateRequest {
  const privateKey = key === undefined ? entropy.createKey() : parsePrivateKey(key);
  if (typeof privateKey === "string") throw badRequest(privateKey);
  const publicKey = createPublicKey(privateKey).export({ type: "spki", format: "der" });
  const algorithm = algorithmOf(privateKey);
  if (!algorithm || !isAcceptedKey(publicKey)) {
    throw badRequest("its key is not on the curve P-256");
  }
  const names = sequence(extensionRequest, encode(Tag.set, sequence(hostsExtension(hosts))));
  // Version 1, an empty name, the key, and the attributes.
  const content = sequence(
    encode(Tag.integer, Buffer.from([0])),
    sequence(),
    publicKey,
    hosts.length === 0 ? encode(0xa0) : encode(0xa0, names),
  );
  return {
    request: toPem(LABEL, signStructure(content, privateKey, algorithm, entropy)),
    key: exportKey(privateKey),
  };
}

/**
 * Reads a request and verifies that its sender has the private key. Everything else in it is
 * ignored: the authority decides who the node is.
 * @throws IdentityError `bad-request`.
 */
export function readCertificateRequest(request: string): RequestedKey {
  if (request.length > REQUEST_LENGTH_MAX) {
    throw badRequest(`it is longer than ${REQUEST_LENGTH_MAX} characters`);
  }
  const [der, ...others] = fromPem(LABEL, request);
  if (!der || others.length > 0) throw badRequest("it is not one request in PEM format");
  try {
    return verifyRequest(der);
  } catch (error) {
    // OpenSSL reports keys that are not on the curve.
    if (error instanceof IdentityError) throw error;
    throw badRequest(error instanceof DerError ? error.message : "its key or signature is invalid");
  }
}

function verifyRequest(der: Buffer): RequestedKey {
  const [content, , signature] = readSingleElement(der, Tag.sequence);
  const [, , publicKey] = readElements(bodyOf(content, Tag.sequence));
  if (!content || !publicKey || !isAcceptedKey(publicKey.raw)) {
    throw badRequest("its key is not on the curve P-256");
  }
  const key = createPublicKey({ key: publicKey.raw, type: "spki", format: "der" });
  const signatureBytes = bodyOf(signature, Tag.bitString).subarray(1);
  // All requests are signed by a P-256 key with SHA-256.
  if (!verify("sha256", content.raw, key, signatureBytes)) {
    throw badRequest(
      "its signature is wrong, so it was changed or its sender does not have the key",
    );
  }
  return { publicKey: publicKey.raw, keyHash: sha256(publicKey.raw) };
}

/**
 * Whether the key is a P-256 key in the expected encoding. Only one encoding is accepted, so that
 * the same key always has the same hash.
 */
function isAcceptedKey(publicKey: Buffer): boolean {
  return (
    publicKey.length === PUBLIC_KEY_BYTES &&
    publicKey.subarray(0, publicKeyStart.length).equals(publicKeyStart)
  );
}

function badRequest(reason: string): IdentityError {
  return new IdentityError("bad-request", `the certificate request cannot be used: ${reason}`);
}

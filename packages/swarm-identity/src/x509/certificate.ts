import { createHash, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import type { Entropy } from "../entropy.ts";
import { IdentityError } from "../errors.ts";
import { CERTIFICATE_LENGTH_MAX } from "../limits.ts";
import { bodyOf, DerError, encode, readElements, sequence, Tag } from "./der.ts";
import {
  authorityKeyIdOf,
  decodeExtensions,
  keyIdOf,
  keyIds,
  restrictionOf,
  subjectKeyIdOf,
} from "./extensions.ts";
import { fromPem, toPem } from "./pem.ts";
import { exportKey } from "./private-key.ts";
import { algorithmOf, signStructure } from "./signer.ts";
import { decodeTime, encodeTime } from "./time.ts";

/** The fields of a certificate. Names and public key are in DER. */
export interface CertificateFields {
  readonly issuer: Buffer;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly subject: Buffer;
  readonly publicKey: Buffer;
}

/** A certificate that was read. */
export interface ParsedCertificate extends CertificateFields {
  readonly x509: X509Certificate;
  readonly key: KeyObject;
  /** The identifier of its key. Certificates that it signs refer to it. */
  readonly keyId: Buffer | undefined;
  readonly issuerKeyId: Buffer | undefined;
  /** The serial number, as the body of its DER element. */
  readonly serial: Buffer;
  /** What limits the certificates that it can sign; `undefined` if nothing does. */
  readonly restriction: string | undefined;
}

const LABEL = "CERTIFICATE";

/** The content of a new certificate, except for its issuer. */
export interface CertificateTemplate extends Omit<CertificateFields, "issuer"> {
  /** The extensions, except the key identifiers. */
  readonly extensions: readonly Buffer[];
  /** Default: computed from `publicKey`. */
  readonly keyId?: Buffer;
}

/** The signer of a certificate. */
export interface Issuer {
  /** The issuer's name in DER. */
  readonly name: Buffer;
  readonly keyId: Buffer;
  /** The private key. */
  readonly key: KeyObject;
}

/**
 * Creates a key and its certificate, both as PEM. Without `issuer`, the certificate is self-signed.
 */
export function createCertifiedKey(
  template: Omit<CertificateTemplate, "publicKey">,
  entropy: Entropy,
  issuer?: Issuer,
): { readonly certificate: string; readonly key: string } {
  const key = entropy.createKey();
  const publicKey = createPublicKey(key).export({ type: "spki", format: "der" });
  const signer = issuer ?? { name: template.subject, keyId: keyIdOf(publicKey), key };
  const certificate = signCertificate({ ...template, publicKey }, signer, entropy);
  return { certificate, key: exportKey(key) };
}

/** Signs a certificate and returns it as PEM. */
export function signCertificate(
  template: CertificateTemplate,
  issuer: Issuer,
  entropy: Entropy,
): string {
  const { subject, publicKey, extensions, keyId = keyIdOf(publicKey) } = template;
  const algorithm = algorithmOf(issuer.key);
  if (!algorithm) throw new IdentityError("bad-authority", "the authority's key cannot sign");
  const content = sequence(
    // Version 3
    encode(0xa0, encode(Tag.integer, Buffer.from([2]))),
    encode(Tag.integer, randomSerial(entropy)),
    algorithm.id,
    issuer.name,
    sequence(encodeTime(template.notBeforeMs), encodeTime(template.notAfterMs)),
    subject,
    publicKey,
    encode(0xa3, sequence(...extensions, ...keyIds(keyId, issuer.keyId))),
  );
  return toPem(LABEL, signStructure(content, issuer.key, algorithm, entropy));
}

/**
 * Reads all certificates in a PEM text.
 * @throws IdentityError `bad-certificate`.
 */
export function parseCertificates(pem: string): ParsedCertificate[] {
  if (pem.length > CERTIFICATE_LENGTH_MAX) {
    throw badCertificate(`it is longer than ${CERTIFICATE_LENGTH_MAX} characters`);
  }
  const blocks = fromPem(LABEL, pem);
  if (blocks.length === 0) throw badCertificate("it is not in PEM format");
  return blocks.map(parseCertificate);
}

/**
 * Reads the first certificate in a PEM text.
 * @throws IdentityError `bad-certificate`.
 */
export function parseLeaf(chain: string): ParsedCertificate {
  const [first] = parseCertificates(chain);
  if (first === undefined) throw badCertificate("it is missing");
  return first;
}

/**
 * Reads one certificate.
 * @throws IdentityError `bad-certificate`.
 */
export function parseCertificate(certificate: Uint8Array | X509Certificate): ParsedCertificate {
  try {
    const x509 =
      certificate instanceof X509Certificate ? certificate : new X509Certificate(certificate);
    // OpenSSL reads the key only now, and throws if it is damaged.
    return { x509, key: x509.publicKey, ...decodeFields(x509.raw) };
  } catch (error) {
    throw badCertificate(error instanceof DerError ? error.message : "it is damaged");
  }
}

/** Writes a certificate as PEM in canonical form, so that its hash is always the same. */
export function certificateToPem({ x509 }: ParsedCertificate): string {
  return toPem(LABEL, x509.raw);
}

/** The SHA-256 in hexadecimal digits. */
export function sha256(bytes: Uint8Array | string): string {
  return createHash("sha256").update(bytes).digest("hex");
}

export function badCertificate(reason: string): IdentityError {
  return new IdentityError("bad-certificate", `the certificate cannot be used: ${reason}`);
}

function decodeFields(der: Buffer): Omit<ParsedCertificate, "x509" | "key"> {
  const [signed] = readElements(bodyOf(readElements(der)[0], Tag.sequence));
  const elements = readElements(bodyOf(signed, Tag.sequence));
  // Only version 3 has extensions. Its number comes first.
  if (elements[0]?.tag !== 0xa0) throw new DerError("it is not of version 3");
  const [, serial, , issuer, validity, subject, publicKey, ...optional] = elements;
  const [notBefore, notAfter] = readElements(bodyOf(validity, Tag.sequence));
  if (!issuer || !notBefore || !notAfter || !subject || !publicKey) {
    throw new DerError("its structure is invalid");
  }
  const list = optional.find(({ tag }) => tag === 0xa3);
  const extensions = list ? decodeExtensions(list.body) : [];
  return {
    issuer: issuer.raw,
    notBeforeMs: decodeTime(notBefore),
    notAfterMs: decodeTime(notAfter),
    subject: subject.raw,
    publicKey: publicKey.raw,
    keyId: subjectKeyIdOf(extensions),
    issuerKeyId: authorityKeyIdOf(extensions),
    serial: bodyOf(serial, Tag.integer),
    restriction: restrictionOf(extensions),
  };
}

/** 126 random bits. The first byte makes the number positive and always 16 bytes long. */
function randomSerial(entropy: Entropy): Buffer {
  const serial = Buffer.from(entropy.bytes(16));
  serial[0] = ((serial[0] ?? 0) & 0x3f) | 0x40;
  return serial;
}

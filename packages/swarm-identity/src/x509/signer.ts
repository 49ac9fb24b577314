import type { KeyObject } from "node:crypto";
import type { Entropy } from "../entropy.ts";
import { RSA_BITS_MIN } from "../limits.ts";
import { bitString, encode, objectId, sequence, Tag } from "./der.ts";

/** How a kind of key signs. */
interface Algorithm {
  readonly hash: string;
  /** The algorithm identifier as encoded in certificates. */
  readonly id: Buffer;
}

const ecdsa = (id: string, hash: string): Algorithm => ({ hash, id: sequence(objectId(id)) });

const byCurve: Readonly<Record<string, Algorithm>> = {
  prime256v1: ecdsa("1.2.840.10045.4.3.2", "sha256"),
  secp384r1: ecdsa("1.2.840.10045.4.3.3", "sha384"),
  secp521r1: ecdsa("1.2.840.10045.4.3.4", "sha512"),
};

const rsa: Algorithm = {
  hash: "sha256",
  id: sequence(objectId("1.2.840.113549.1.1.11"), encode(Tag.null)),
};

/** Returns how this key signs; `undefined` if TLS 1.3 peers would not accept its signatures. */
export function algorithmOf(key: KeyObject): Algorithm | undefined {
  const { namedCurve = "", modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
  if (key.asymmetricKeyType === "rsa") return modulusLength >= RSA_BITS_MIN ? rsa : undefined;
  return key.asymmetricKeyType === "ec" ? byCurve[namedCurve] : undefined;
}

/** Signs `content` and returns the signed structure: content, algorithm, signature. */
export function signStructure(
  content: Buffer,
  key: KeyObject,
  algorithm: Algorithm,
  entropy: Entropy,
): Buffer {
  const signature = entropy.sign(algorithm.hash, content, key);
  return sequence(content, algorithm.id, bitString(signature));
}

import { createHash, createHmac, createPublicKey, type KeyObject, sign } from "node:crypto";
import { IdentityError } from "../errors.ts";
import { parsePrivateKey } from "../x509/private-key.ts";

/** A signed request (RFC 7515). */
interface Jws {
  readonly protected: string;
  readonly payload: string;
  readonly signature: string;
}

/**
 * Parses an account key.
 * @throws IdentityError `invalid-option` unless it is a P-256 key as PEM.
 */
export function openAccountKey(pem: string): KeyObject {
  const key = parsePrivateKey(pem);
  if (typeof key !== "string" && key.asymmetricKeyDetails?.namedCurve === "prime256v1") return key;
  throw new IdentityError("invalid-option", "the account's key is not a P-256 key in PEM format");
}

/** The public key, with the fields in the order that a thumbprint requires. */
export function jwkOf(key: KeyObject): object {
  const { crv, kty, x, y } = createPublicKey(key).export({ format: "jwk" });
  return { crv, kty, x, y };
}

/**
 * The thumbprint (RFC 7638) of an account's key. A web server answers
 * `GET /.well-known/acme-challenge/TOKEN` with `TOKEN.THUMBPRINT`, and so needs no state.
 * @throws IdentityError `invalid-option` unless it is a P-256 key as PEM.
 */
export function accountThumbprint(key: string): string {
  return createHash("sha256")
    .update(JSON.stringify(jwkOf(openAccountKey(key))))
    .digest("base64url");
}

/** Signs a request. Without a payload, it is a POST-as-GET request. */
export function signRequest(key: KeyObject, header: object, payload: object | undefined): Jws {
  return jws({ alg: "ES256", ...header }, payload, (data) =>
    sign("sha256", Buffer.from(data), { key, dsaEncoding: "ieee-p1363" }),
  );
}

/**
 * Proves that the account's key belongs to a customer of the authority (RFC 8555, section 7.3.4).
 */
export function bindAccount(
  key: KeyObject,
  url: string,
  external: { readonly keyId: string; readonly hmacKey: string },
): Jws {
  return jws({ alg: "HS256", kid: external.keyId, url }, jwkOf(key), (data) =>
    createHmac("sha256", Buffer.from(external.hmacKey, "base64url")).update(data).digest(),
  );
}

function jws(
  header: object,
  payload: object | undefined,
  signatureOf: (data: string) => Buffer,
): Jws {
  const parts = {
    protected: encode(header),
    payload: payload === undefined ? "" : encode(payload),
  };
  return {
    ...parts,
    signature: signatureOf(`${parts.protected}.${parts.payload}`).toString("base64url"),
  };
}

function encode(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

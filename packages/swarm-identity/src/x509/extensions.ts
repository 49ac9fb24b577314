import { createHash } from "node:crypto";
import { isIP, isIPv4 } from "node:net";
import {
  bodyOf,
  encode,
  objectId,
  readElements,
  readSingleElement,
  sequence,
  Tag,
  type Element,
} from "./der.ts";

export type ExtensionName =
  | "subjectKeyId"
  | "keyUsage"
  | "alternativeNames"
  | "basicConstraints"
  | "nameConstraints"
  | "authorityKeyId"
  | "extendedKeyUsage";

const ids: Readonly<Record<ExtensionName, Buffer>> = {
  subjectKeyId: objectId("2.5.29.14"),
  keyUsage: objectId("2.5.29.15"),
  alternativeNames: objectId("2.5.29.17"),
  basicConstraints: objectId("2.5.29.19"),
  nameConstraints: objectId("2.5.29.30"),
  authorityKeyId: objectId("2.5.29.35"),
  extendedKeyUsage: objectId("2.5.29.37"),
};

export interface Extension {
  /** `undefined` if this package does not know the extension. */
  readonly name: ExtensionName | undefined;
  readonly critical: boolean;
  readonly value: Buffer;
}

const isCritical = encode(Tag.boolean, Buffer.from([0xff]));
const serverAuth = objectId("1.3.6.1.5.5.7.3.1");
const clientAuth = objectId("1.3.6.1.5.5.7.3.2");

/** Extensions of a certificate that signs certificates. */
export const AUTHORITY_EXTENSIONS: readonly Buffer[] = [
  extension("basicConstraints", sequence(isCritical), true),
  // keyCertSign and cRLSign
  extension("keyUsage", encode(Tag.bitString, Buffer.from([0x01, 0x06])), true),
];

const LEAF_EXTENSIONS = [
  extension("basicConstraints", sequence(), true),
  // digitalSignature
  extension("keyUsage", encode(Tag.bitString, Buffer.from([0x07, 0x80])), true),
];

/** Extensions of a certificate for clients and servers with these DNS names. */
export function nodeExtensions(names: readonly string[]): Buffer[] {
  const dnsNames = names.map((name) => encode(0x82, Buffer.from(name, "latin1")));
  return [
    ...LEAF_EXTENSIONS,
    extension("extendedKeyUsage", sequence(serverAuth, clientAuth)),
    extension("alternativeNames", sequence(...dnsNames)),
  ];
}

/** Extensions of a web server's certificate. */
export function serverExtensions(hosts: readonly string[]): Buffer[] {
  return [
    ...LEAF_EXTENSIONS,
    extension("extendedKeyUsage", sequence(serverAuth)),
    hostsExtension(hosts),
  ];
}

/** The alternative names for DNS names and IP addresses. */
export function hostsExtension(hosts: readonly string[]): Buffer {
  const names = hosts.map((host) =>
    isIP(host) === 0 ? encode(0x82, Buffer.from(host, "latin1")) : encode(0x87, bytesOf(host)),
  );
  return extension("alternativeNames", sequence(...names));
}

function bytesOf(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split(".").map(Number));
  // The URL parser normalizes an IPv6 address to hexadecimal groups, even one that ends in dotted
  // IPv4.
  const [head = "", tail = ""] = new URL(`http://[${address}]`).hostname
    .slice(1, -1)
    .split("::")
    .map((part) => part.replace(/(\w+):?/g, (_, group: string) => group.padStart(4, "0")));
  return Buffer.from(head + tail.padStart(32 - head.length, "0"), "hex");
}

/**
 * The usual identifier of a public key: the SHA-1 of its bits. It only helps to find the issuer;
 * nothing trusts it.
 */
export function keyIdOf(publicKey: Buffer): Buffer {
  const [, bits] = readSingleElement(publicKey, Tag.sequence);
  return createHash("sha1").update(bodyOf(bits, Tag.bitString).subarray(1)).digest();
}

/** Reads the list of extensions. */
export function decodeExtensions(list: Buffer): Extension[] {
  return readSingleElement(list, Tag.sequence).map((element) => {
    const parts = readElements(bodyOf(element, Tag.sequence));
    const [id] = parts;
    const name = (Object.keys(ids) as ExtensionName[]).find((key) => id?.raw.equals(ids[key]));
    const critical = parts.length === 3 && parts[1]?.raw.equals(isCritical) === true;
    return { name, critical, value: bodyOf(parts.at(-1), Tag.octetString) };
  });
}

/** Returns the identifier of the certificate's own key, if it has one. */
export function subjectKeyIdOf(extensions: readonly Extension[]): Buffer | undefined {
  const found = extensions.find(({ name }) => name === "subjectKeyId");
  return found && bodyOf(readElements(found.value)[0], Tag.octetString);
}

/** Returns the identifier of the key that signed the certificate, if it has one. */
export function authorityKeyIdOf(extensions: readonly Extension[]): Buffer | undefined {
  const found = extensions.find(({ name }) => name === "authorityKeyId");
  return (
    found && readSingleElement(found.value, Tag.sequence).find(({ tag }) => tag === 0x80)?.body
  );
}

/**
 * Returns what limits the certificates that an authority can sign; `undefined` if nothing does. A
 * limited authority could not sign every node or its own successor.
 */
export function restrictionOf(extensions: readonly Extension[]): string | undefined {
  const constraints = extensions.find(({ name }) => name === "basicConstraints");
  const parts: Element[] = constraints ? readSingleElement(constraints.value, Tag.sequence) : [];
  if (parts.length > 1) return "a path length (pathlen)";
  if (extensions.some(({ name }) => name === "extendedKeyUsage")) return "an extended key usage";
  if (extensions.some(({ name }) => name === "nameConstraints")) return "name constraints";
  const others = extensions.some(({ name, critical }) => critical && name === undefined);
  return others ? "an unknown critical extension" : undefined;
}

/** Extensions that identify the key of a certificate, and the key that signed it. */
export function keyIds(subjectKeyId: Buffer, authorityKeyId: Buffer): Buffer[] {
  return [
    extension("subjectKeyId", encode(Tag.octetString, subjectKeyId)),
    extension("authorityKeyId", sequence(encode(0x80, authorityKeyId))),
  ];
}

function extension(name: ExtensionName, value: Buffer, critical = false): Buffer {
  return sequence(ids[name], ...(critical ? [isCritical] : []), encode(Tag.octetString, value));
}

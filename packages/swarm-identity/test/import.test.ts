// @module-tag openssl
import { expect, test } from "vitest";
import { createAuthority, crossSignAuthority, importAuthority } from "../src/authority.ts";
import { createCertificateRequest } from "../src/certificate-request.ts";
import { issueCertificate } from "../src/node-certificate.ts";
import { verifyPeer } from "../src/verify.ts";
import { useOpenSsl } from "./openssl.ts";

const openssl = useOpenSsl();
const node = { organization: "swarm-1", role: "swarm-worker", nodeId: "node-1" };
const P256 = ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"];
const KEY_USAGE = ["-addext", "keyUsage=critical,keyCertSign,cRLSign"];

/** Creates a root with openssl, as a user would. */
function createRoot(key: readonly string[], ...options: readonly string[]) {
  const output = ["-keyout", "key.pem", "-out", "root.pem", "-nodes"];
  const days = options.includes("-days") ? [] : ["-days", "3650"];
  openssl.run(
    "req",
    "-x509",
    "-newkey",
    ...key,
    ...output,
    ...days,
    "-subj",
    "/O=Example/CN=root",
    ...options,
  );
  return {
    certificate: openssl.run("x509", "-in", "root.pem"),
    key: openssl.run("pkey", "-in", "key.pem"),
  };
}

test.each([
  ["P-256", P256],
  ["P-384", ["ec", "-pkeyopt", "ec_paramgen_curve:P-384"]],
  ["P-521", ["ec", "-pkeyopt", "ec_paramgen_curve:P-521"]],
  ["RSA", ["rsa:2048"]],
])("an imported authority signs certificates that openssl accepts: %s", (_name, key) => {
  const authority = importAuthority(createRoot(key));
  const { request } = createCertificateRequest();
  const certificate = issueCertificate(authority, request, node);
  const root = openssl.write("imported.pem", authority.certificate);
  const leaf = openssl.write("leaf.pem", certificate);
  expect(openssl.run("verify", "-CAfile", root, leaf)).toBe("leaf.pem: OK\n");
  expect(verifyPeer(certificate, { authorities: [authority.certificate] })).toMatchObject(node);

  const successor = createAuthority();
  const bridge = openssl.write("bridge.pem", crossSignAuthority(authority, successor.certificate));
  const next = openssl.write("next.pem", issueCertificate(successor, request, node));
  expect(openssl.run("verify", "-CAfile", root, "-untrusted", bridge, next)).toBe("next.pem: OK\n");
});

test("certificate and key are returned in canonical form", () => {
  const { certificate, key } = createRoot(P256);
  const sec1 = openssl.run("ec", "-in", "key.pem");
  expect(sec1).toContain("BEGIN EC PRIVATE KEY");
  const text = openssl.run("x509", "-text", "-in", "root.pem").replaceAll("\n", "\r\n");
  expect(importAuthority({ certificate: text, key: sec1 })).toEqual({ certificate, key });
});

test.each([
  ["a path length", ["-addext", "basicConstraints=critical,CA:TRUE,pathlen:0"], /path length/],
  ["name constraints", ["-addext", "nameConstraints=permitted;DNS:example"], /name constraints/],
  ["a purpose", ["-addext", "extendedKeyUsage=serverAuth"], /extended key usage/],
  ["no key identifier", ["-addext", "subjectKeyIdentifier=none"], /subject key identifier/],
  ["no right to sign", ["-addext", "basicConstraints=critical,CA:FALSE"], /may not sign/],
  ["less than a year left", ["-days", "364"], /must be valid for another year/],
])("an authority with %s is refused", (_name, options, reason) => {
  const authority = createRoot(P256, ...KEY_USAGE, ...options);
  expect(() => importAuthority(authority)).toThrow(reason);
  expect(() => importAuthority(authority)).toThrow(
    expect.objectContaining({ code: "bad-authority" }),
  );
});

test("an authority whose TLS signatures are not accepted is refused", () => {
  expect(() => importAuthority(createRoot(["rsa:1024"]))).toThrow(/RSA with 2048 bits/);
  expect(() => importAuthority(createRoot(["ed25519"]))).toThrow(/RSA with 2048 bits/);
});

test("an encrypted key is refused with the remedy", () => {
  const { certificate } = createRoot(P256);
  const key = openssl.run("pkey", "-in", "key.pem", "-aes256", "-passout", "pass:secret");
  expect(() => importAuthority({ certificate, key })).toThrow(/decrypt it first/);
});

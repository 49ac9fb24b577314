// @module-tag openssl
import { expect, test } from "vitest";
import { authorityFingerprint, createAuthority, crossSignAuthority } from "../src/authority.ts";
import { createCertificateRequest, readCertificateRequest } from "../src/certificate-request.ts";
import { issueCertificate } from "../src/node-certificate.ts";
import { useOpenSsl } from "./openssl.ts";

const openssl = useOpenSsl();
const manager = { organization: "swarm-1", role: "swarm-manager", nodeId: "node-1" };

test("openssl accepts authority, request and certificate", () => {
  const authority = createAuthority();
  const { request } = createCertificateRequest();
  const root = openssl.write("root.pem", authority.certificate);
  const leaf = openssl.write("leaf.pem", issueCertificate(authority, request, manager));
  const csr = openssl.write("request.pem", request);
  openssl.run("req", "-verify", "-noout", "-in", csr);
  for (const purpose of ["sslserver", "sslclient"]) {
    const checks = ["-x509_strict", "-check_ss_sig", "-purpose", purpose];
    expect(openssl.run("verify", ...checks, "-CAfile", root, leaf)).toBe("leaf.pem: OK\n");
  }
  const host = ["-verify_hostname", "node-1"];
  expect(openssl.run("verify", ...host, "-CAfile", root, leaf)).toBe("leaf.pem: OK\n");
  expect(() => openssl.run("verify", "-verify_hostname", "x", "-CAfile", root, leaf)).toThrow();
});

test("openssl shows the fields of a node's certificate", () => {
  const { request } = createCertificateRequest();
  const certificate = issueCertificate(createAuthority(), request, manager);
  const text = openssl.run("x509", "-noout", "-text", "-in", openssl.write("x.pem", certificate));
  const lines = text.split("\n").map((line) => line.trim());
  expect(lines).toEqual(
    expect.arrayContaining([
      "Version: 3 (0x2)",
      "Signature Algorithm: ecdsa-with-SHA256",
      expect.stringMatching(/^Issuer: CN ?= ?swarm-ca$/),
      expect.stringMatching(/^Subject: O ?= ?swarm-1, OU ?= ?swarm-manager, CN ?= ?node-1$/),
      "CA:FALSE",
      "Digital Signature",
      "TLS Web Server Authentication, TLS Web Client Authentication",
      "DNS:swarm-manager, DNS:node-1, DNS:swarm-ca",
    ]),
  );
});

test("openssl trusts a cross-signed authority, with either root", () => {
  const [former, present] = [createAuthority(), createAuthority()];
  const { request } = createCertificateRequest();
  const leaf = openssl.write("new.pem", issueCertificate(present, request, manager));
  const bridge = openssl.write("bridge.pem", crossSignAuthority(former, present.certificate));
  for (const { certificate } of [former, present]) {
    const root = openssl.write("trusted.pem", certificate);
    const args = ["-x509_strict", "-CAfile", root, "-untrusted", bridge, leaf];
    expect(openssl.run("verify", ...args)).toBe("new.pem: OK\n");
  }
  const stranger = openssl.write("stranger.pem", createAuthority().certificate);
  expect(() => openssl.run("verify", "-CAfile", stranger, "-untrusted", bridge, leaf)).toThrow();
});

test("the fingerprint is the SHA-256 of the certificate's file", () => {
  const { certificate } = createAuthority();
  const file = openssl.write("root.pem", certificate);
  const hash = openssl.run("dgst", "-sha256", "-r", file).slice(0, 64);
  expect(authorityFingerprint(certificate)).toBe(
    BigInt(`0x${hash}`).toString(36).padStart(50, "0"),
  );
});

test("requests made by openssl are accepted", () => {
  const key = [
    "-newkey",
    "ec",
    "-pkeyopt",
    "ec_paramgen_curve:P-256",
    "-keyout",
    "k.pem",
    "-nodes",
  ];
  openssl.run("req", "-new", ...key, "-subj", "/CN=admin/O=other", "-out", "r.pem");
  const request = openssl.run("req", "-in", "r.pem");
  expect(readCertificateRequest(request).publicKey).toHaveLength(91);
  const text = openssl.write("c.pem", issueCertificate(createAuthority(), request, manager));
  expect(openssl.run("x509", "-noout", "-subject", "-in", text)).not.toContain("admin");
});

test.each([
  ["RSA", ["rsa:2048"]],
  ["P-384", ["ec", "-pkeyopt", "ec_paramgen_curve:P-384"]],
  ["Ed25519", ["ed25519"]],
])("requests with another key are refused: %s", (_name, key) => {
  openssl.run(
    "req",
    "-new",
    "-newkey",
    ...key,
    "-keyout",
    "k.pem",
    "-nodes",
    "-subj",
    "/CN=x",
    "-out",
    "r.pem",
  );
  const request = openssl.run("req", "-in", "r.pem");
  expect(() => readCertificateRequest(request)).toThrow(/not on the curve P-256/);
});

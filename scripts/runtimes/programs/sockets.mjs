// The contract of transports, over TCP and UDP: plain, sealed, and with mutual TLS.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import * as identity from "@waggle/swarm-identity";
import { createTcpTransport } from "@waggle/transport/node";
import { createSealedTransport } from "@waggle/transport/sealed";
import { datagramCases, limitCases, streamCases } from "@waggle/transport/testing";
import { createTlsTransport } from "@waggle/transport/tls";

const address = { host: "127.0.0.1", port: 0 };
const limits = {
  frameBytesMax: 256 * 1024,
  datagramBytesMax: 1200,
  inboundFramesMax: 16,
  inboundBytesMax: 128 * 1024,
  outboundBytesMax: 512 * 1024,
};
const keys = [{ id: "test", secret: randomBytes(32) }];
const authority = identity.createAuthority();
const roots = [authority.certificate];

function issue(issuer) {
  const { request, key } = identity.createCertificateRequest();
  const subject = { organization: "test", role: "worker", nodeId: "node-1" };
  return { certificate: identity.issueCertificate(issuer, request, subject), key, roots };
}

const plain = () => createTcpTransport({ limits });
// The seal needs some bytes.
const inner = { ...limits, frameBytesMax: limits.frameBytesMax + 64, datagramBytesMax: 1264 };
const sealed = () => createSealedTransport(createTcpTransport({ limits: inner }), { keys, limits });
const tls = (credentials = issue(authority)) =>
  createTlsTransport({ credentials, limits, datagrams: plain() });

for (const [kind, create] of Object.entries({ plain, sealed, tls })) {
  const setup = async () => {
    const [left, right] = [create(), create()];
    return { left, right, leftAddress: address, rightAddress: address, limits };
  };
  for (const { name, run } of [...streamCases, ...datagramCases, ...limitCases]) {
    test(`${kind}: ${name}`, () => run({ setup }));
  }
}

const stranger = issue(identity.createAuthority());
for (const [name, listener, dialer, error] of [
  ["a dialer of another authority", tls(), tls(stranger), { code: "refused", reason: "untrusted" }],
  ["a dialer without a certificate", tls(), tls({ roots }), { code: "refused", reason: "missing" }],
  ["a listener of another authority", tls(stranger), tls(), { code: "unauthenticated" }],
]) {
  test(`tls: refuses ${name}`, async () => {
    const listening = await listener.listen({ address, onConnection: () => undefined });
    await assert.rejects(dialer.dial(listening.address, { protocol: "test/1" }), error);
    await Promise.all([dialer.close(), listener.close()]);
  });
}

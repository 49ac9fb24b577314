// `transport` and `swarm-identity` do not import each other, so neither package can have this test.
import { expect, onTestFinished, test } from "vitest";
import * as identity from "../../packages/swarm-identity/src/index.ts";
import { type AuthorizePeer, createTlsTransport } from "../../packages/transport/src/tls/index.ts";

const authority = identity.createAuthority();
const authorities = [authority.certificate];

function createWorker(options?: Partial<identity.VerifyOptions>) {
  const { key, request } = identity.createCertificateRequest();
  const node = { organization: "example", role: "worker", nodeId: "node-1" };
  const certificate = identity.issueCertificate(authority, request, node);
  const authorize: AuthorizePeer = ({ chain }) => {
    const peer = identity.verifyPeer(chain, { authorities, ...options });
    if (peer instanceof Error) throw peer;
    return peer.nodeId;
  };
  const credentials = { certificate, key, roots: authorities };
  const transport = createTlsTransport({ credentials, authorize });
  onTestFinished(() => transport.close());
  return transport;
}

async function dial(server: Partial<identity.VerifyOptions>, client = {}): Promise<unknown> {
  const address = { host: "127.0.0.1", port: 0 };
  const listener = await createWorker(server).listen({ address, onConnection: () => undefined });
  return createWorker(client).dial(listener.address, { protocol: "test/1" });
}

test.each([
  { reason: "wrong-peer", options: { roles: ["api"] }, says: "it has role worker, not api" },
  { reason: "expired", options: { nowMs: 2 * Date.now() }, says: "node node-1 expired at" },
  { reason: "untrusted", options: { authorities: [] }, says: "no trusted authority signed" },
])("dial fails with the reason $reason from verifyPeer", async ({ reason, options, says }) => {
  const error = { reason, message: expect.stringContaining(says) as unknown };
  await expect(dial(options)).rejects.toMatchObject({ code: "refused", ...error });
  await expect(dial({}, options)).rejects.toMatchObject({
    code: "unauthenticated",
    cause: { code: reason },
    ...error,
  });
});

test("the client learns nothing about a wrong authority of the server", async () => {
  await expect(dial({ authorities: ["no certificate"] })).rejects.toMatchObject({
    reason: undefined,
    message: "the peer refused this node: the peer may not use this protocol",
  });
});

import {
  type Authority,
  createAuthority,
  createCertificateRequest,
  issueCertificate,
  type IssueOptions,
} from "@waggle/swarm-identity";
import type { NodeRole, Trust } from "@waggle/swarm-state";
import { onTestFinished } from "vitest";
import type { Credentials } from "../../src/base/identity/identity.ts";
import { type NodeNetwork, openNodeNetwork } from "../../src/peer/network/node-network.ts";
import { systemPlatform } from "../../src/system/platform.ts";
import { nodeId } from "./local-store.ts";
import { settle } from "./memory-pair.ts";
import { createSilentLogger } from "./silent-logger.ts";

export const DAY_MS = 86_400_000;
/** A loopback address that no other test uses at the same time. */
export const HOST: string = process.env["TEST_HOST"] ?? "127.0.0.1";
export const ANY_PORT = { host: HOST, port: 0 };

export const ROOT = createAuthority(Date.now() - 500 * DAY_MS);
export const RETIRED_ROOT = createAuthority(Date.now() - 500 * DAY_MS);
export const FOREIGN_ROOT = createAuthority(Date.now() - 500 * DAY_MS);

export function gossipRing(...ids: number[]): Trust["gossip"] {
  const keys = ids.map((id) => ({
    id,
    secret: Buffer.alloc(32, id).toString("base64"),
    createdAtMs: 0,
  }));
  return { keys, primaryId: ids[0]! };
}

export const TRUST: Trust = {
  index: 1,
  clusterId: "c".repeat(25),
  root: ROOT.certificate,
  retiredRoots: [RETIRED_ROOT.certificate],
  issuer: { subject: "", publicKey: "" },
  revoked: [],
  gossip: gossipRing(1),
  swarmSize: 4,
  role: "worker",
  isRaftMember: false,
};

/** A new key with a certificate, by default a valid one of node 1. */
export function credentialsOf(
  role: NodeRole,
  options: Partial<IssueOptions> = {},
  root: Authority = ROOT,
): Credentials {
  const { request, key } = createCertificateRequest();
  const subject = { organization: TRUST.clusterId, role: `swarm-${role}`, nodeId: nodeId(1) };
  const chain = issueCertificate(root, request, { ...subject, ...options });
  return { chain, key, issuer: TRUST.issuer, isProvisional: false };
}

/** Opens a node's port on loopback until the end of the test. */
export async function openTestNetwork(
  identity: Parameters<NodeNetwork["setIdentity"]>[0],
  listen = ANY_PORT,
): Promise<NodeNetwork> {
  const network = await openNodeNetwork(
    { platform: systemPlatform, logger: createSilentLogger() },
    listen,
  );
  onTestFinished(() => network.close());
  network.setIdentity(identity);
  await settle();
  return network;
}

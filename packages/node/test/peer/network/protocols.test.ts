import { createSwarmSecret, deriveKey, joinKey, readCertificate } from "@waggle/swarm-identity";
import type { UpgradeStage } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import { createTcpTransport } from "@waggle/transport/node";
import { createSealedTransport } from "@waggle/transport/sealed";
import { describe, expect, it, onTestFinished } from "vitest";
import type { NodeNetwork } from "../../../src/peer/network/node-network.ts";
import { type ProtocolName, PROTOCOLS } from "../../../src/peer/network/protocols.ts";
import { frameReader } from "../../support/memory-pair.ts";
import {
  credentialsOf,
  DAY_MS,
  FOREIGN_ROOT,
  openTestNetwork,
  RETIRED_ROOT,
  TRUST,
} from "../../support/test-authority.ts";

/** Serves all protocols on the listener, and returns those that reach their server. */
async function usable(
  listener: NodeNetwork,
  dial: (protocol: ProtocolName) => Promise<Connection>,
): Promise<string> {
  const found: string[] = [];
  for (const { name } of Object.values(PROTOCOLS)) {
    listener.serve(
      name,
      (connection) => void connection.send(Uint8Array.of(1)).catch(() => undefined),
    );
    const greeting = await dial(name)
      .then((connection) => frameReader(connection)())
      .catch(() => undefined);
    if (greeting !== undefined) found.push(name.replace("/1", ""));
  }
  return found.join(" ");
}

const ALL_BUT_JOIN =
  "raft raft-snapshot manager session renew attach blobs blob-tracker shared-blobs gossip holder logs log-search task-access one-off port-forward volumes volume-files volume-copies volume-offers volume-changes volume-points volume-leases lease-renewal data usage doctor paths";
const expired = { nowMs: Date.now() - 365 * DAY_MS };
const demoted = credentialsOf("manager");
const trust = { ...TRUST, revoked: [{ ...readCertificate(demoted.chain), untilMs: 0 }] };

describe.each([
  ["a manager", credentialsOf("manager"), ALL_BUT_JOIN, ALL_BUT_JOIN],
  [
    "a manager whose certificate begins tomorrow",
    credentialsOf("manager", { nowMs: Date.now() + DAY_MS }),
    ALL_BUT_JOIN,
    ALL_BUT_JOIN,
  ],
  [
    "a worker",
    credentialsOf("worker"),
    "session renew attach blobs blob-tracker shared-blobs gossip holder volume-changes lease-renewal paths",
    "shared-blobs gossip holder logs log-search task-access one-off port-forward volumes volume-files volume-copies volume-offers volume-changes volume-points volume-leases lease-renewal data usage doctor paths",
  ],
  [
    "a demoted manager",
    demoted,
    "session renew attach blobs blob-tracker shared-blobs gossip holder volume-changes lease-renewal paths",
    "shared-blobs gossip holder logs log-search task-access one-off port-forward volumes volume-files volume-copies volume-offers volume-changes volume-points volume-leases lease-renewal data usage doctor paths",
  ],
  ["an expired manager", credentialsOf("manager", expired), "session renew", ""],
  ["a manager of a retired root", credentialsOf("manager", {}, RETIRED_ROOT), "session renew", ""],
  [
    "a manager of another swarm with the same root",
    credentialsOf("manager", { organization: "other" }),
    "join",
    "",
  ],
  ["a stranger with a known node id", credentialsOf("manager", {}, FOREIGN_ROOT), "join", ""],
  [
    "a stranger with a known node id and an expired certificate",
    credentialsOf("manager", expired, FOREIGN_ROOT),
    "join",
    "",
  ],
])("%s", (_name, credentials, asDialer, asListener) => {
  it(`may dial [${asDialer}] and serve [${asListener}]`, async () => {
    const manager = await openTestNetwork({ credentials: credentialsOf("manager"), trust });
    const peer = await openTestNetwork({ credentials, trust });
    expect(await usable(manager, (name) => peer.dial(manager.address, name))).toBe(asDialer);
    expect(await usable(peer, (name) => manager.dial(peer.address, name))).toBe(asListener);
  });
});

describe("shared keys", () => {
  const swarmSecret = createSwarmSecret();
  const joinSecrets = { worker: "w".repeat(25), manager: "m".repeat(25) };
  const secrets = {
    node: deriveKey(swarmSecret, "node"),
    manager: deriveKey(swarmSecret, "manager"),
    "join-worker": joinKey(joinSecrets.worker),
  };

  it("nodes that have certificates use all protocols before the swarm has changed to them", async () => {
    const open = () =>
      openTestNetwork({
        credentials: credentialsOf("manager"),
        trust: { ...TRUST, upgradeStage: "issuing", sharedSecret: swarmSecret.toBase64() },
        manager: { raftId: 1 },
        nodeKey: secrets.node,
      });
    const [dialer, listener] = [await open(), await open()];
    expect(await usable(listener, (name) => dialer.dial(listener.address, name))).toBe(
      ALL_BUT_JOIN,
    );
  });

  it.each<[UpgradeStage | undefined, keyof typeof secrets, string]>([
    ["issuing", "manager", "raft raft-snapshot manager session renew gossip"],
    ["issuing", "node", "session renew gossip"],
    ["issuing", "join-worker", "join"],
    ["switching", "manager", "raft raft-snapshot manager session renew gossip"],
    ["late-nodes", "manager", "renew"],
    ["late-nodes", "node", "renew"],
    ["late-nodes", "join-worker", "join"],
    [undefined, "node", ""],
    [undefined, "join-worker", ""],
  ])("in stage %s, the key %s opens [%s]", async (upgradeStage, id, expected) => {
    const hasOwnKeys = upgradeStage === "issuing" || upgradeStage === "switching";
    const manager = await openTestNetwork({
      credentials: credentialsOf("manager"),
      trust: { ...TRUST, upgradeStage, sharedSecret: upgradeStage && swarmSecret.toBase64() },
      manager: { raftId: 1 },
      nodeKey: hasOwnKeys ? secrets.node : undefined,
    });
    manager.setJoinSecrets(joinSecrets);
    const old = createSealedTransport(createTcpTransport(), {
      keys: [{ id, secret: secrets[id] }],
    });
    onTestFinished(() => old.close());
    expect(await usable(manager, (protocol) => old.dial(manager.address, { protocol }))).toBe(
      expected,
    );
  });
});

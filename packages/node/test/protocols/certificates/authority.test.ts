import {
  createAuthority,
  createCertificateRequest,
  readCertificate,
  verifyPeer,
} from "@waggle/swarm-identity";
import { describe, expect, it } from "vitest";
import { createRandom } from "@waggle/simkit";
import { type Holder, LocalSwarm, MANAGER_ID } from "./local-swarm.ts";

const HOUR_MS = 3_600_000;
const TLS = { trustRoot: "" };
const REFUSED = { type: "refused", fatal: false };

describe("keys of a node", () => {
  it("the old key still counts while answers are lost, or the node crashes before it stores them", async () => {
    const swarm = await LocalSwarm.start();
    const old = await swarm.join();
    for (let attempt = 0; attempt < 3; attempt += 1) await swarm.issue(old);
    expect((await swarm.session(old, old.nodeId))[0]).toMatchObject({ type: "accepted" });
  });

  it("a stolen key is only that node; after two renewals, the other holder is refused with an alarm", async () => {
    const swarm = await LocalSwarm.start();
    const [stolen, other] = [await swarm.join(), await swarm.join()];
    expect(await swarm.session(stolen, other.nodeId)).toMatchObject([REFUSED, "closed"]);
    const open = await swarm.session(stolen, stolen.nodeId);
    await swarm.issue(await swarm.issue(stolen));
    await expect.poll(() => open.at(-1)).toBe("closed");
    expect(await swarm.session(stolen, stolen.nodeId)).toMatchObject([REFUSED, "closed"]);
    await expect(swarm.issue(stolen)).rejects.toThrow("docker node rm --force");
    expect(swarm.warnings.join()).toContain("two machines may use this node's identity");
  });

  it("an outdated certificate renews, but opens no session; no certificate opens none either", async () => {
    const swarm = await LocalSwarm.start();
    const outdated = { ...(await swarm.join()), isOutdated: true };
    expect(await swarm.session(outdated, outdated.nodeId)).toMatchObject([REFUSED, "closed"]);
    expect(await swarm.session(undefined, outdated.nodeId)).toMatchObject([REFUSED, "closed"]);
    expect((await swarm.issue(outdated)).nodeId).toBe(outdated.nodeId);
  });

  it("a certificate that is newer than a restored backup counts", async () => {
    const swarm = await LocalSwarm.start();
    const holder = await swarm.join();
    await swarm.change(holder.nodeId, {
      certificate: { keyHash: "older", notBeforeMs: 0, managerKeys: [] },
    });
    await expect(swarm.issue({ ...holder, notBeforeMs: undefined })).rejects.toThrow("another key");
    expect((await swarm.issue(holder)).nodeId).toBe(holder.nodeId);
  });

  it("a node gets its role with the next certificate; a demotion revokes all keys, a removal ends everything", async () => {
    const swarm = await LocalSwarm.start();
    const { control, certificates } = swarm.manager;
    const worker = await swarm.join();
    const { nodeId: id } = worker;
    const setRole = async (role: "worker" | "manager") => {
      const { version, spec } = (await control.getNode(id)).node;
      await control.updateNode({ id, version, spec: { ...spec, role } });
    };
    const promotion = { raftId: 2, address: "a:1", stateVersion: 99 };
    await expect(certificates.completePromotion(worker, promotion)).rejects.toThrow(
      "was not promoted",
    );
    await setRole("manager");
    const held = [worker];
    for (let round = 0; round < 3; round += 1) held.push(await swarm.issue(held[round]!));
    await setRole("worker");
    expect(swarm.cluster.authority?.revoked).toMatchObject(
      held.slice(1).map(({ keyHash }) => ({ keyHash })),
    );
    const demoted = await swarm.issue(held[3]!);
    expect([held[3], demoted]).toMatchObject([{ role: "swarm-manager" }, { role: "swarm-worker" }]);
    await control.removeNode({ id, force: true });
    await expect(swarm.issue(demoted)).rejects.toMatchObject({ code: "not-found" });
    await expect(certificates.refresh(demoted, undefined)).rejects.toMatchObject({
      code: "not-found",
    });
    expect((await swarm.session({ ...demoted, isOutdated: true }, id))[0]).toMatchObject({
      fatal: true,
    });
  });

  it("a repeated promotion records a member that the Raft group already has", async () => {
    const swarm = await LocalSwarm.start();
    const holder = await swarm.issue({ type: "new", nodeId: MANAGER_ID });
    await swarm.change(MANAGER_ID, { manager: undefined });
    await swarm.manager.certificates.completePromotion(holder, {
      raftId: 1,
      address: "a:1",
      stateVersion: 4,
    });
    expect(swarm.manager.certificates.trustOf(MANAGER_ID)?.isRaftMember).toBe(true);
  });

  it("only a manager gets a provisional certificate, and only for its present key", async () => {
    const swarm = await LocalSwarm.start();
    const [manager, worker] = [await swarm.join("manager"), await swarm.join()];
    const requestAs = async (holder: Holder, key?: string) =>
      (await swarm.manager.certificates.refresh(holder, createCertificateRequest(key).request))
        .certificate;
    expect(await requestAs(worker, worker.credentials.key)).toBeUndefined();
    expect(await requestAs(manager)).toBeUndefined();
    const { notAfterMs, keyHash } = readCertificate(
      (await requestAs(manager, manager.credentials.key))!.chain,
    );
    expect(keyHash).toBe(manager.keyHash);
    expect(notAfterMs).toBeLessThanOrEqual(Date.now() + HOUR_MS);
  });
});

describe("secrets of the swarm", () => {
  it("the control API returns only these fields, and no key", async () => {
    const swarm = await LocalSwarm.start();
    await swarm.report(await swarm.register());
    const updated = await swarm.update({ autolock: true, forceRotate: 1 });
    for (const cluster of [updated, await swarm.manager.control.getCluster()]) {
      const text = JSON.stringify(cluster);
      expect(
        Object.keys(JSON.parse(text) as object)
          .sort()
          .join(" "),
      ).toBe("authority createdAtMs id joinSecrets kind spec stateVersion updatedAtMs version");
      expect(text).not.toContain("PRIVATE KEY");
      expect(text).not.toContain(swarm.cluster.keys!.unlock);
    }
  });

  it("only managers get the unlock key, and agents without TLS get no trust at all", async () => {
    const swarm = await LocalSwarm.start();
    const [manager, worker, old] = [
      await swarm.join("manager"),
      await swarm.join(),
      await swarm.join(),
    ];
    const toManager = await swarm.session(manager, manager.nodeId, TLS);
    const toWorker = await swarm.session(worker, worker.nodeId, TLS);
    const toOld = await swarm.session(old, old.nodeId);
    await swarm.update({ autolock: true });
    expect(JSON.stringify(toManager)).toContain(swarm.cluster.keys!.unlock);
    expect(JSON.stringify(toWorker)).toMatch(/^(?!.*unlockKey).*"trust"/);
    expect(JSON.stringify(toOld)).not.toContain('"trust"');
  });

  it("an update that ends autolock may also ask for a new unlock key, as in Docker", async () => {
    const swarm = await LocalSwarm.start();
    await swarm.update({ autolock: true });
    await swarm.update({ autolock: undefined }, { unlockKey: true });
    expect(swarm.cluster.keys?.unlock).toBeUndefined();
    await expect(swarm.update({}, { unlockKey: true })).rejects.toThrow("no unlock key to rotate");
  });

  it("a change of keys does not refuse the update of a user who read the settings before", async () => {
    const swarm = await LocalSwarm.start();
    const { version, spec } = swarm.cluster;
    await swarm.advance(13 * HOUR_MS);
    expect(swarm.cluster.keys?.gossip).toMatchObject({ keys: [{ id: 2 }], primaryId: 2 });
    await swarm.manager.control.updateCluster({
      version,
      spec,
      rotate: { workerToken: true, managerToken: false },
    });
  });

  it.each([1, 2, 3, 4, 5])(
    "seed %i: no gossip key of a removed node is accepted after 23 s, and a node 9 s behind stays in touch",
    async (seed) => {
      const random = createRandom(seed);
      const swarm = await LocalSwarm.start();
      const history: { ids: number[]; primaryId: number; isRemoval: boolean }[] = [];
      for (let second = 0; second < 120; second += 1) {
        const { keys, primaryId } = swarm.cluster.keys!.gossip;
        const now = {
          ids: keys.map(({ id }) => id),
          primaryId,
          isRemoval: random.chance(1 / seed ** 2),
        };
        const [removed, behind = now] = [history[second - 23], history[second - 9]];
        if (removed?.isRemoval === true) {
          expect(now.ids.filter((id) => removed.ids.includes(id))).toEqual([]);
        }
        expect(behind.ids).toContain(now.primaryId);
        expect(now.ids).toContain(behind.primaryId);
        expect(now.ids.length).toBeLessThan(10);
        history.push(now);
        if (now.isRemoval) {
          await swarm.manager.control.removeNode({ id: await swarm.register(), force: true });
        }
        await swarm.advance(1_000);
      }
    },
  );
});

describe("root rotation", () => {
  it("a second rotation replaces the first, with a bridge from the present root; a node can join meanwhile", async () => {
    const swarm = await LocalSwarm.start();
    const currentRoot = swarm.cluster.authority!.root.certificate;
    const holder = await swarm.join();
    await swarm.report(holder.nodeId, holder.credentials);
    await swarm.update({ forceRotate: 1 });
    const first = await swarm.issue(holder);
    const own = createAuthority();
    await swarm.update({}, { root: { own, isCompromised: false } });
    await swarm.report(holder.nodeId, first.credentials);
    expect(swarm.cluster.authority?.root.certificate).toBe(currentRoot);

    const { chain } = (await swarm.join()).credentials;
    for (const root of [currentRoot, own.certificate]) {
      expect(verifyPeer(chain, { authorities: [root] })).toHaveProperty("nodeId");
    }
    await swarm.report(holder.nodeId, (await swarm.issue(first)).credentials);
    expect(swarm.cluster.authority).toMatchObject({
      root: { certificate: own.certificate },
      retired: [{ certificate: currentRoot }],
    });
  });

  it("after a manager was stolen, nothing that it knew remains, and its forged certificates do not renew", async () => {
    const swarm = await LocalSwarm.start();
    await swarm.update({ autolock: true, forceRotate: 1 });
    const holder = await swarm.join();
    await swarm.report(holder.nodeId, holder.credentials);
    const { keys, joinSecrets, authority } = swarm.cluster;
    await swarm.update({}, { root: { isCompromised: true } });
    await expect(
      swarm.issue({ ...holder, keyHash: "forged", notBeforeMs: Date.now() }),
    ).rejects.toThrow("another key");
    await swarm.report(holder.nodeId, (await swarm.issue(holder)).credentials);
    await swarm.advance(23_000);
    const known = [
      keys!.root,
      keys!.unlock,
      keys!.gossip.keys[0]!.secret,
      authority!.root.certificate,
      ...Object.values(joinSecrets),
    ];
    expect(
      known.filter((text) => JSON.stringify(swarm.cluster).includes(JSON.stringify(text))),
    ).toEqual([]);
    expect(swarm.cluster.authority?.retired).toEqual([]);
  });

  it("a root with a wrong key is refused, and nothing changes", async () => {
    const swarm = await LocalSwarm.start();
    const before = swarm.cluster;
    const own = { ...createAuthority(), key: createAuthority().key };
    await expect(swarm.update({}, { root: { own, isCompromised: false } })).rejects.toThrow(
      "does not belong to the certificate",
    );
    expect(swarm.cluster).toBe(before);
  });
});

describe("the change from a shared secret", () => {
  const secret = Buffer.alloc(32, 5).toString("base64");
  const stageOf = (swarm: LocalSwarm) => swarm.cluster.authority?.upgrade?.stage;
  const certifyManager = async (swarm: LocalSwarm) =>
    swarm.report(MANAGER_ID, (await swarm.issue({ type: "new", nodeId: MANAGER_ID })).credentials);

  it("waits without end for managers and running workers, and 10 minutes for workers that are down", async () => {
    const swarm = await LocalSwarm.start(secret);
    await swarm.advance(HOUR_MS);
    const worker = await swarm.register();
    await swarm.session(undefined, worker);
    await certifyManager(swarm);
    await swarm.advance(HOUR_MS);
    await swarm.change(worker, { status: { state: "down", message: "", address: "" } });
    await swarm.advance(599_000);
    expect(stageOf(swarm)).toBe("issuing");
    await swarm.advance(12_000);
    expect(stageOf(swarm)).toBe("late-nodes");
  });

  it("a worker that reports no certificate gets another one, also after the switch", async () => {
    const swarm = await LocalSwarm.start(secret);
    const worker = { type: "shared-secret", nodeId: await swarm.register() } as const;
    await swarm.issue(worker);
    await swarm.report(worker.nodeId);
    await swarm.change(worker.nodeId, { status: { state: "down", message: "", address: "" } });
    await certifyManager(swarm);
    await swarm.advance(HOUR_MS);
    await expect(swarm.manager.control.finishClusterUpgrade({ force: false })).rejects.toThrow(
      "no certificate",
    );
    await swarm.report(worker.nodeId, (await swarm.issue(worker)).credentials);
    await expect(swarm.issue(worker)).rejects.toThrow("another key");
  });

  it("a worker's shared key gets nothing of a manager", async () => {
    const swarm = await LocalSwarm.start(secret);
    await expect(swarm.issue({ type: "shared-secret", nodeId: MANAGER_ID })).rejects.toThrow(
      "another key",
    );
    expect(JSON.stringify(await swarm.session(undefined, MANAGER_ID, TLS))).toMatch(
      /^(?!.*sharedSecret).*"trust"/,
    );
  });

  it("a node that was off gets one first certificate at any later time, until the upgrade is finished", async () => {
    const swarm = await LocalSwarm.start(secret);
    const late = { type: "shared-secret", nodeId: await swarm.register() } as const;
    const never = { ...late, nodeId: await swarm.register() };
    await certifyManager(swarm);
    await swarm.advance(60 * 24 * HOUR_MS);
    await swarm.issue(late, (await swarm.issue(late)).credentials.key);
    await expect(swarm.issue(late)).rejects.toThrow("another key");
    await expect(swarm.manager.control.finishClusterUpgrade({ force: false })).rejects.toThrow(
      "have no certificate yet",
    );
    await swarm.manager.control.finishClusterUpgrade({ force: true });
    expect(JSON.stringify(swarm.cluster)).not.toContain(secret);
    await expect(swarm.issue(never)).rejects.toMatchObject({ code: "failed-precondition" });
  });
});

import { issueCertificate, readCertificateRequest } from "@waggle/swarm-identity";
import { expect, it, onTestFinished, vi } from "vitest";
import { clientOf } from "../../../src/peer/rpc/client.ts";
import { RENEW_CALLS } from "../../../src/protocols/certificates/calls.ts";
import { CertificateRenewer } from "../../../src/protocols/certificates/renewer.ts";
import { createConditions } from "../../../src/base/conditions.ts";
import { IDENTITY_RETRY_MS, IdentityStore } from "../../../src/base/identity/identity-store.ts";
import type { Identity } from "../../../src/base/identity/identity.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { systemPlatform } from "../../../src/system/platform.ts";
import { nodeId } from "../../support/local-store.ts";
import { createSilentLogger } from "../../support/silent-logger.ts";
import { credentialsOf, DAY_MS, gossipRing, ROOT, TRUST } from "../../support/test-authority.ts";

const due = credentialsOf("worker", { nowMs: Date.now() - 80 * DAY_MS });
const worker: Identity = {
  version: 2,
  nodeId: nodeId(1),
  credentials: due,
  trust: TRUST,
  listenAddress: "a:1",
  advertiseAddress: "a:1",
  managers: [],
};
const WAIT = { timeout: 30_000 };

/**
 * Runs the certificate renewer of a worker whose certificate is due. `onRequest` returns the
 * leader's time.
 */
function keep(onRequest: (identity: IdentityStore, keyHash: string) => number) {
  const logger = createSilentLogger();
  const identity = new IdentityStore(worker, () => Promise.resolve(), logger, systemClock);
  const stopped = new AbortController();
  const conditions = createConditions(createSilentLogger());
  const renewer = new CertificateRenewer({
    conditions,
    platform: systemPlatform,
    ticks: systemClock,
    identity,
    local: () => [],
    remote: () => [
      clientOf(RENEW_CALLS, (method, params) => {
        if (method !== "issue") return Promise.resolve({ trust: TRUST, managers: [] });
        const call = params as { request: string };
        const nowMs = onRequest(identity, readCertificateRequest(call.request).keyHash);
        const subject = { organization: TRUST.clusterId, role: "swarm-worker", nodeId: nodeId(1) };
        const chain = issueCertificate(ROOT, call.request, { ...subject, nowMs });
        return Promise.resolve({
          trust: TRUST,
          managers: [],
          certificate: { chain, issuer: TRUST.issuer },
        });
      }),
    ],
    isCutOff: () => false,
    logger,
    signal: stopped.signal,
  });
  const running = renewer.run();
  onTestFinished(() => {
    stopped.abort();
    return running;
  });
  return {
    identity,
    keeper: renewer,
    conditions,
    renewed: () => expect.poll(() => identity.stored.credentials, WAIT).not.toBe(due),
  };
}

it("a renewal whose answer is lost is repeated with the same key, which was stored first", async () => {
  const keys: string[] = [];
  const { identity, renewed } = keep(({ stored }, keyHash) => {
    if (keys.push(keyHash + (stored.nextKey ?? "")) < 3) throw new Error("the leader changed");
    return Date.now();
  });
  await renewed();
  expect(keys).toEqual([keys[0], keys[0], keys[0]]);
  expect(keys[0]).toContain(identity.stored.credentials!.key);
});

it("an overdue renewal that fails is a condition until it succeeds", async () => {
  let isFailing = true;
  const { conditions } = keep(() => {
    if (isFailing) throw new Error("no leader");
    return Date.now();
  });
  await expect.poll(() => conditions.all(), WAIT).toMatchObject([{ kind: "certificate" }]);
  isFailing = false;
  await expect.poll(() => conditions.all(), WAIT).toEqual([]);
});

it("a late answer does not undo what the session has brought meanwhile", async () => {
  const { identity, renewed } = keep((store) => {
    store.adoptTrust({ ...TRUST, index: 2, gossip: gossipRing(1, 2) });
    return Date.now();
  });
  await renewed();
  expect(identity.current.trust?.gossip.keys).toHaveLength(2);
});

it("a leader whose clock is behind does not replace a valid certificate with an expired one", async () => {
  let behindMs = 365 * DAY_MS;
  const { identity, keeper: renewer, renewed } = keep(() => Date.now() - behindMs);
  await expect
    .poll(() => renewer.problem, WAIT)
    .toContain("the clocks of this machine and of the leader differ");
  expect(identity.current.credentials).toBe(due);
  behindMs = 0;
  await renewed();
});

it("a certificate counts as stored only after a write has succeeded, which is tried again", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const write = vi.fn(() => Promise.resolve()).mockRejectedValueOnce(new Error("disk full"));
  const identity = new IdentityStore(worker, write, createSilentLogger(), systemClock);
  const credentials = credentialsOf("worker");
  await expect(identity.update({ credentials })).rejects.toThrow("disk full");
  expect(identity.stored.credentials).toBe(due);
  await vi.advanceTimersByTimeAsync(IDENTITY_RETRY_MS);
  expect(identity.stored.credentials).toBe(credentials);
});

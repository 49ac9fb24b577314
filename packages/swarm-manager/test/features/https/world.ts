import { defaultClusterSpec, STATE_VERSION } from "@waggle/swarm-state";
import { certificateOf } from "@waggle/swarm-state/internal";
import type { Cluster, Service } from "@waggle/swarm-state";
import { expect } from "vitest";
import { createHttpsReconciler } from "../../../src/features/https/reconciler.ts";
import { createControlApi } from "../../../src/index.ts";
import { describeCertificate } from "../../../src/internal.ts";
import { startReconcilers } from "../../../src/loop/reconcilers.ts";
import { createSteadyClock } from "../../../src/steady-clock.ts";
import { createManualClock } from "../../support/manual-clock.ts";
import { create, openStore } from "../../support/open-store.ts";
import { createIds, idOf, node, serviceSpec } from "../../support/samples.ts";
import { type FakeCertificate, FakeIssuer, MINUTE, NODE_ADDRESS } from "./fake-issuer.ts";

export const DIRECTORY = "https://authority.test/directory";
export const SHOP = "shop.example.com";

/** A state, its leader and an authority in virtual time. */
export async function createWorld({ hasAuthority = true } = {}) {
  const clock = createManualClock(Date.UTC(2027, 0));
  const store = openStore(() => clock.now());
  const newId = createIds();
  const warnings: string[] = [];
  let offsetMs = 0;
  const systemClock = { ...clock, now: () => clock.now() + offsetMs, monotonic: () => clock.now() };
  const issuer = new FakeIssuer(clock, systemClock.now);
  const logger = {
    warn: (fields: object, message: string) =>
      void warnings.push(`${message} ${JSON.stringify(fields)}`),
  };
  const shared = { store, issuer, newId, systemClock, logger };
  const api = createControlApi({
    ...shared,
    clock,
    barrier: () => Promise.resolve(),
    managers: () => new Map(),
    membership: { canRemoveManager: () => true },
  });
  let reconciler: { stop(): void } | undefined;
  const stopLeader = (): void => {
    reconciler?.stop();
    store.stopLeading();
  };
  /** As `createLeadership` does, in a new process. */
  const newLeader = (): void => {
    stopLeader();
    const steady = createSteadyClock(systemClock);
    steady.advanceTo(store.latestMs);
    store.startLeading({ now: () => steady.now() });
    const context = { ...shared, clock: steady };
    reconciler = startReconcilers([createHttpsReconciler(context)!], context);
  };
  const joinSecrets = { worker: "w", manager: "m" };
  const cluster = {
    kind: "cluster",
    id: idOf("cluster"),
    spec: defaultClusterSpec(),
    joinSecrets,
  } as const;
  await store.update((tx) => tx.create<Cluster>({ ...cluster, stateVersion: STATE_VERSION }));
  const first = node(idOf("n1"));
  await create(store, { ...first, status: { ...first.status, address: `${NODE_ADDRESS}:2377` } });
  newLeader();
  const setAuthority = (directoryUrl = DIRECTORY) =>
    api.setAcmeAuthority({ directoryUrl, acceptsTerms: true });
  if (hasAuthority) await setAuthority();
  return {
    clock,
    store,
    issuer,
    api,
    warnings,
    stopLeader,
    newLeader,
    setAuthority,
    /** Sets the system clock of the leaders apart from the true time. */
    setOffset: (ms: number) => void (offsetMs = ms),
    describe: (host: string) => describeCertificate(store.view(), host, clock.now()),
    /** What the nodes serve. Its key is the stored one. */
    served: (host: string): FakeCertificate | undefined => {
      const { chain, key } = certificateOf(store.view(), host)?.issued ?? {};
      const served = chain === undefined ? undefined : (JSON.parse(chain) as FakeCertificate);
      if (served?.key !== key) throw new Error(`the key of ${host} is not that of its certificate`);
      return served;
    },
    /** Adds a service with a route for each name. Resolves to a function that removes it. */
    route: async (...hosts: string[]) => {
      const id = newId();
      const routes = hosts.map((host) => ({ host, path: "/", port: 80, tls: true }));
      const endpoint = { ports: [], virtualAddresses: [], routes };
      await store.update((tx) =>
        tx.create<Service>({
          kind: "service",
          id,
          spec: serviceSpec(`s${id}`),
          specVersion: 1,
          previousSpec: undefined,
          previousSpecVersion: undefined,
          updateStatus: undefined,
          endpoint,
        }),
      );
      return () => store.update((tx) => tx.delete("service", id));
    },
  };
}

/** A world in which the shop has got its certificate. */
export async function withShop() {
  const world = await createWorld();
  const removeRoute = await world.route(SHOP);
  await world.clock.advance(MINUTE);
  expect(world.served(SHOP)?.issuerName).toBe(DIRECTORY);
  return { ...world, removeRoute };
}

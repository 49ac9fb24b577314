import type { Cluster, Issuers, NetworkSpec } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { rootExpiryFindings } from "../../../src/explain/root-expiry.ts";
import { spec, StagedSwarm } from "../../explain/staged-swarm.ts";
import { network, port } from "../../support/network-samples.ts";
import { description, idOf } from "../../support/samples.ts";
import { createPair } from "../routes/support.ts";
import { startAlertedSwarm } from "./alerted-swarm.ts";

const DAY_MS = 86_400_000;

function updateCluster({ store }: StagedSwarm, change: Partial<Cluster>) {
  return store.update((tx) => tx.update({ ...clusterOf(tx)!, ...change }));
}

async function createNetwork(
  { api, store }: StagedSwarm,
  name: string,
  more: Partial<NetworkSpec> = {},
) {
  await api.createNetwork({ spec: { ...network("ingress").spec, ingress: false, name, ...more } });
  return store.view().byName("network", name)!.id;
}

test("an expiring root is reported at 180 days and again at 30, until it is replaced", async () => {
  const { swarm, wait, posted, messages } = await startAlertedSwarm();
  await swarm.store.update((tx) =>
    tx.update({ ...swarm.node("a"), manager: { raftId: 1, address: "a:1" } }),
  );
  const expireIn = (ms: number) => {
    const root = {
      certificate: "",
      issuer: { subject: "", publicKey: "" },
      notAfterMs: swarm.clock.now() + ms,
    };
    return updateCluster(swarm, { authority: { root, retired: [], revoked: [] } });
  };
  await expireIn(180 * DAY_MS + 200_000);
  await wait(190);
  expect(posted()).toEqual([]);
  await wait(190);
  expect(messages[0]?.text).toContain("swarm-node ca rotate");
  expect(await swarm.explain("node", "a")).toContain("problem root-expiring");
  await expireIn(29 * DAY_MS);
  await wait(190);
  await expireIn(999 * DAY_MS);
  await wait(190);
  expect(posted()).toEqual(["+the swarm", "+the swarm", "-the swarm -the swarm"]);
});

test("the root of a private ACME server is reported", { tags: ["openssl"] }, async () => {
  const swarm = await StagedSwarm.start();
  const trustedRoots = (await createPair(swarm, "root", "ca.test")).pem.chain;
  const acme = {
    directoryUrl: "",
    url: "",
    key: "",
    thumbprint: "",
    ordersUntilMs: 0,
    trustedRoots,
  };
  await swarm.store.update((tx) =>
    tx.create<Issuers>({ kind: "issuers", id: idOf("issuers"), acme }),
  );
  const findingsIn = (days: number) =>
    rootExpiryFindings({
      view: swarm.store.view(),
      nowMs: Date.now() + days * DAY_MS,
      pause: () => undefined,
    });
  expect(findingsIn(-100)).toEqual([]);
  expect(findingsIn(70)).toMatchObject([
    { topic: "acme-root", causeCodes: ["180-days", "30-days"] },
  ]);
});

test("a network is reported while its tasks still fit", async () => {
  const { swarm, wait, posted } = await startAlertedSwarm([]);
  await swarm.join("a", {
    address: "192.0.2.1:1",
    engine: { ...description().engine, executors: ["docker"], networks: ["overlay"] },
  });
  const networkId = await createNetwork(swarm, "back", { addressing: { subnet: "10.9.0.0/27" } });
  const scale = async (replicas: number) => {
    const { container } = spec(0).task;
    await swarm.deploy(
      spec(replicas, {
        container: { ...container, image: "nginx" },
        networks: [{ networkId, aliases: [] }],
      }),
    );
    await wait(150);
  };
  await scale(15);
  expect(posted()).toEqual([]);
  await scale(16);
  expect(await swarm.explain("service")).toContain(
    "back (10.9.0.0/27) uses 18 of its 22 addresses",
  );
  await scale(2);
  expect(posted()).toEqual(["+network back", "-network back"]);
});

test("the address pool is reported when it is low, and again when it is empty", async () => {
  const { swarm, wait, messages } = await startAlertedSwarm();
  await updateCluster(swarm, { addressPool: { subnets: ["10.60.0.0/21"], networkBits: 24 } });
  await createNetwork(swarm, "outside", { addressing: { subnet: "10.9.0.0/16" } });
  for (let count = 1; count <= 8; count++) {
    await createNetwork(swarm, `net${count}`);
    await wait(100);
  }
  expect(messages.map(({ text }) => /\d of its 8 subnets/.exec(text)?.[0])).toEqual([
    "7 of its 8 subnets",
    "8 of its 8 subnets",
  ]);
});

test("automatic ports and the volumes of a node are reported", async () => {
  const { swarm, wait, messages } = await startAlertedSwarm();
  const items = Array.from({ length: 800 }, (_, at) => ({ name: `v${at}`, identity: `${at}` }));
  await swarm.connect("b", { engine: { ...description().engine, volumes: { items } } });
  const id = await swarm.deploy(spec(0));
  const ports = Array.from({ length: 2_300 }, (_, at) => port(29_990 + at, "ingress"));
  await swarm.store.update((tx) =>
    tx.update({ ...tx.get("service", id)!, endpoint: { ports, virtualAddresses: [] } }),
  );
  await wait(200);
  const text = messages.map((message) => message.text).join();
  expect(text).toContain("node b: It uses 800 of its 1000 volume records");
  expect(text).toContain("2290 of its 2768 automatic TCP ports");
});

import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { HostNetwork, HostNetworkOptions } from "@waggle/host-network";
import type { Network, NetworkMember, Task } from "@waggle/swarm-state";
import { expect, onTestFinished, test } from "vitest";
import { createConditions } from "../../../src/base/conditions.ts";
import { silentLogger as logger } from "../../../src/base/logger.ts";
import { systemPlatform } from "../../../src/system/platform.ts";
import { openNodeNetworks } from "../../../src/task-networks/overlay/open-networks.ts";
import { WIREGUARD_KEY_FILE } from "../../../src/task-networks/overlay/stored-key.ts";

const addresses = [{ networkId: "private", address: "10.0.0.2" }];
const network = {
  kind: "network",
  id: "private",
  subnet: "10.0.0.0/24",
  spec: { name: "private", encrypted: true, driver: { options: {} } },
} as Network;

/** Returns a function that boots the machine, which then has no WireGuard device. */
async function setup() {
  const dataDirectory = await mkdtemp(join(tmpdir(), "stored-key-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true }));
  let boots = 0;
  const open = ({ wireGuardKey, onWireGuardKey }: HostNetworkOptions): Promise<HostNetwork> => {
    const key = wireGuardKey ?? Buffer.alloc(32, ++boots).toString("base64");
    onWireGuardKey?.(key);
    const host: Partial<HostNetwork> = {
      capabilities: { overlay: true, mtu: 1_450, encryption: { publicKey: `public ${key}` } },
      subscribe: () => () => undefined,
      replaceAll: () => Promise.resolve(),
      bridgeOf: () => ({ dnsServers: [] }) as never,
    };
    return Promise.resolve(host as HostNetwork);
  };
  const boot = (storesKey: boolean) =>
    openNodeNetworks({
      nodeId: "node",
      address: "192.0.2.1",
      dataDirectory,
      storesKey,
      program: { version: "", nameStandIn: [""] },
      platform: { ...systemPlatform, hostNetwork: { ...systemPlatform.hostNetwork, open } },
      conditions: createConditions(logger),
      logger,
    });
  return { dataDirectory, boot };
}

test("the WireGuard key survives a reboot unless the node may store no keys", async () => {
  const { dataDirectory, boot } = await setup();
  await writeFile(join(dataDirectory, WIREGUARD_KEY_FILE), "damaged");
  const { wireGuardKey: first } = await boot(true);
  await expect
    .poll(() => systemPlatform.disk.read(join(dataDirectory, WIREGUARD_KEY_FILE)))
    .toContain("key");
  expect((await boot(true)).wireGuardKey).toBe(first);
  expect((await boot(false)).wireGuardKey).not.toBe(first);
  expect(await readdir(dataDirectory)).not.toContain(WIREGUARD_KEY_FILE);
});

test("a task in an encrypted network waits while other nodes expect a former key", async () => {
  const networks = await (await setup()).boot(false);
  const joinWith = (hostKey: string | undefined): Promise<unknown> => {
    const own = { kind: "member", id: "node", nodeId: "node", host: "192.0.2.1", addresses };
    const member = { ...own, hostKey, names: [], serviceId: "", ready: true } as NetworkMember;
    networks.update({ complete: true, changed: [network, member], removed: [] });
    return networks.join({ addresses } as unknown as Task, {
      signal: new AbortController().signal,
    });
  };
  await expect(joinWith("former")).rejects.toThrow("new key");
  expect(await joinWith(networks.wireGuardKey)).toHaveLength(1);
});

// The steps of docs/OPERATING.md. Other faults may be in progress, so each step is repeated until
// it is confirmed.
import type { SwarmSpecJson } from "@waggle/client";
import type { Machine } from "./machine.ts";
import { refuse } from "./run.ts";
import type { Swarm } from "./swarm.ts";

/** Resolves when the managers have carried out the change. The node itself may not know it yet. */
export async function setRole(swarm: Swarm, id: string, role: Machine["role"]): Promise<void> {
  await swarm.run.until(`node ${id} to be a ${role}`, () =>
    swarm.ask(async (client) => {
      const read = () => client.nodes.inspect(id);
      if ((await read()).Spec.Role !== role) {
        await client.nodes.update(id, (spec) => ({ ...spec, Role: role }));
      }
      const isManager = (await read()).ManagerStatus !== undefined;
      if (isManager !== (role === "manager")) throw new Error("it still has its former role");
    }),
  );
}

export async function removeNode(swarm: Swarm, id: string): Promise<void> {
  await swarm.run.until(`node ${id} to be removed`, async () => {
    if (!(await swarm.nodes()).some((node) => node.ID === id)) return;
    await swarm.ask((client) => client.nodes.remove(id, { force: true }));
  });
}

export async function leave(swarm: Swarm, machine: Machine, force: boolean): Promise<void> {
  await swarm.run.until(`${machine.name} to leave`, async () => {
    if ((await machine.info()).LocalNodeState === "inactive") return;
    await machine.ask((client) => client.swarm.leave({ force }));
  });
}

/** Also removes the nodes that failed attempts have left in the list. */
export async function join(swarm: Swarm, machine: Machine, role: Machine["role"]): Promise<void> {
  const id = await swarm.run.until(`${machine.name} to join`, async () => {
    if ((await machine.info()).LocalNodeState === "inactive") {
      const { JoinTokens: tokens } = await swarm.ask((client) => client.swarm.inspect());
      await machine.ask((client) =>
        client.swarm.join({
          ListenAddr: "0.0.0.0:2377",
          RemoteAddrs: swarm.managers.map(({ host }) => `${host.address}:2377`),
          JoinToken: role === "manager" ? tokens.Manager : tokens.Worker,
        }),
      );
    }
    const { LocalNodeState: state, NodeID: nodeId, Error: error } = await machine.info();
    refuse(state === "active" ? [] : [`it is ${state} ${error}`]);
    return nodeId;
  });
  machine.role = role;
  for (const node of await swarm.run.until("the list of nodes", () => swarm.nodes())) {
    if (node.ID === id || node.Description.Hostname !== machine.name) continue;
    await setRole(swarm, node.ID, "worker");
    await removeNode(swarm, node.ID);
  }
}

export async function rotateRoot(swarm: Swarm): Promise<void> {
  const change = (spec: SwarmSpecJson): SwarmSpecJson => ({
    ...spec,
    CAConfig: { ...spec.CAConfig, ForceRotate: (spec.CAConfig?.ForceRotate ?? 0) + 1 },
  });
  await swarm.run.until("a root rotation to begin", () =>
    swarm.ask(async (client) => {
      const { RootRotationInProgress: hasBegun } = await client.swarm.inspect();
      if (!hasBegun) await client.swarm.update(change);
    }),
  );
}

/** Turning it on also replaces the unlock key. */
export async function setAutolock(swarm: Swarm, isOn: boolean): Promise<void> {
  await swarm.run.until("autolock to change", () =>
    swarm.ask(async (client) => {
      await client.swarm.update(
        (spec) => ({ ...spec, EncryptionConfig: { AutoLockManagers: isOn } }),
        { rotateManagerUnlockKey: isOn },
      );
      if (isOn) swarm.unlockKeys.add(await client.swarm.unlockKey());
    }),
  );
}

/** Networks stay encrypted when it is turned off. */
export async function setEncryption(swarm: Swarm, EncryptNetworks: boolean): Promise<void> {
  await swarm.run.until("the encryption of networks to change", () =>
    swarm.ask((client) => client.swarm.update((spec) => ({ ...spec, EncryptNetworks }))),
  );
}

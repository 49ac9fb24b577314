import { waitUntil } from "@waggle/local-swarm/testing";
import { allocated } from "./fields.ts";
import { type Body, create, merge, update } from "./objects.ts";
import { INGRESS, INIT, JOIN, NODE, RECOVER, SINGLE, UNLOCK } from "./samples.ts";
import type { Member, Side } from "./side.ts";
import { labelNodes } from "./sides.ts";

/** Leaves the swarm, and creates one with all settings. */
export async function swarm(side: Side): Promise<void> {
  const { manager, worker } = side;
  await noteSwarm(side, "default");
  await side.ask("leave", "POST /swarm/leave", undefined, worker.node.socketPath);
  await side.ask("leave-manager", "POST /swarm/leave?force=true");
  await noteInfo(side, "left/info", manager);
  await side.ask("left/services", "GET /services");
  await side.ask("left/leave", "POST /swarm/leave");

  await side.ask("init", "POST /swarm/init", { ...INIT, EncryptNetworks: false });
  const { JoinTokens } = await side.must<{ JoinTokens: { Worker: string } }>("GET /swarm");
  const { UnlockKey } = await side.must<{ UnlockKey: string }>("GET /swarm/unlockkey");
  side.label(JoinTokens.Worker, "join");
  side.label(UnlockKey, "unlock");
  await side.ask(
    "join-bad",
    "POST /swarm/join",
    { ...JOIN, JoinToken: "bad" },
    worker.node.socketPath,
  );
  await side.ask("join", "POST /swarm/join", JOIN, worker.node.socketPath);
  await labelNodes(side);
  side.noteAnswer("update-node", await update(side, "/nodes/h2", NODE));
  await noteSwarm(side, "set");

  await side.ask("remove-ingress", "DELETE /networks/ingress");
  await create(side, "network", INGRESS, "create-ingress");
  await allocated(side, "entry");
  side.note("entry", (await side.must<Body>("GET /networks/entry"))["Ingress"]);

  await side.ask("unlock-open", "POST /swarm/unlock", UNLOCK);
  await manager.node.stop();
  await manager.node.start();
  await noteInfo(side, "locked/info", manager);
  await side.ask("locked/services", "GET /services");
  await side.ask("unlock-bad", "POST /swarm/unlock", { UnlockKey: "bad" });
  await side.ask("unlock", "POST /swarm/unlock", UNLOCK);
  await waitUntil("a leader", () => side.must("GET /nodes"));
  await update(side, "/swarm", { "EncryptionConfig.AutoLockManagers": false });
  await side.ask("recover", "POST /swarm/init", RECOVER);
  for (const [path, value] of Object.entries(SINGLE.swarm)) {
    side.noteAnswer(`single/${path}`, await update(side, "/swarm", { [path]: value }));
  }
}

interface Node {
  readonly Description: { readonly Engine: { readonly Plugins: Record<string, string>[] } };
}

async function noteSwarm(side: Side, key: string): Promise<void> {
  await side.ask(`${key}/swarm`, "GET /swarm");
  for (const member of [side.manager, side.worker]) {
    const { name } = member.host;
    const node = await side.must<Node>(`GET /nodes/<node:${name}>`);
    const plugins = node.Description.Engine.Plugins.map(({ Type, Name }) => `${Type} ${Name}`);
    side.note(
      `${key}/node-${name}`,
      merge({ ...node }, { "Description.Engine.Plugins": plugins.sort() }),
    );
    await noteInfo(side, `${key}/info-${name}`, member);
  }
}

/** The rest of `/info` is the Engine's. */
async function noteInfo(side: Side, key: string, { node }: Member): Promise<void> {
  const { Swarm, Name, ServerVersion, Labels } = await side.must<Body>(
    "GET /info",
    undefined,
    node.socketPath,
  );
  side.note(key, { Swarm, Name, ServerVersion, Labels });
}

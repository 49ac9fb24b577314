import { cp, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Machine } from "./machine.ts";
import type { Swarm } from "./swarm.ts";

const TIMEOUT_MS = 10_000;
const LISTS = ["info", "nodes", "services", "tasks", "networks", "stacks", "swarm/volumes"];
const HOST_STATE = "ip address; ip route; ip neigh; bridge fdb; wg; ss -tulpn; nft list ruleset";

/** Saves the logs, and what each node and host shows now. What does not answer is left out. */
export async function saveEvidence({ machines, run }: Swarm): Promise<void> {
  const saving = Promise.allSettled(machines.flatMap((machine) => save(machine, run.folder)));
  await Promise.race([saving, sleep(TIMEOUT_MS)]);
}

function save({ name, host, node }: Machine, folder: string): Promise<unknown>[] {
  const path = (ending: string): string => join(folder, `${name}${ending}`);
  return [
    cp(node.logFile, path(".log")),
    cp(join(host.directory, "../engine/log"), path("-engine.log")),
    cp(join(node.dataDirectory, "relay/relay.log"), path("-relay.log")),
    host.run(["sh", "-c", HOST_STATE]).then((text) => writeFile(path("-network.txt"), text)),
    host.docker(["ps", "--all"]).then((text) => writeFile(path("-containers.txt"), text)),
    host.docker(["volume", "ls"]).then((text) => writeFile(path("-volumes.txt"), text)),
    ...LISTS.map(async (list) => {
      const answer = await node.client.request("GET", `/${list}`);
      await writeFile(path(`-${basename(list)}.json`), JSON.stringify(answer, undefined, 2));
    }),
  ];
}

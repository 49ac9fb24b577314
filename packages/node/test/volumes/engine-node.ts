import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import {
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createDockerExecutor } from "@waggle/swarm-agent/docker";
import { storeIdOf, storeVolumeName } from "@waggle/swarm-state/internal";
import type { Host } from "@waggle/test-hosts";
import { vi } from "vitest";
import { idOf, openVolumeNode, type VolumeDisk, type VolumeNode } from "./volume-node.ts";

/** The only file of a volume. An empty volume does not have it. */
const FILE = "content";

interface EngineVolume {
  readonly Name: string;
  readonly Mountpoint: string;
  readonly Labels: Readonly<Record<string, string>> | null;
}

/** Runs `work` with a new agent on the host's Docker Engine, and then deletes all its volumes. */
export async function withEngineNode<T>(
  host: Host,
  image: string,
  work: (node: VolumeNode) => Promise<T>,
): Promise<T> {
  const executor = createDockerExecutor({
    nodeId: idOf("node"),
    socketPath: host.engineSocket,
    memoryFolder: `/dev/shm/waggle-test-${randomUUID()}`,
  });
  await executor.open!({ onChange: () => undefined });
  const disk = diskOf(host);
  const node = await openVolumeNode(executor, disk, image);
  try {
    return await work(node);
  } finally {
    vi.unstubAllEnvs();
    await node.removeTasks();
    await executor.close!();
    for (const { Name } of await listVolumes(host)) await disk.delete(Name);
  }
}

function diskOf(host: Host): VolumeDisk {
  return {
    largeContent: randomBytes(6_000_000).toString("hex"),
    write: async (name, content) => {
      const volume = await callEngine(host, "POST", "/volumes/create", { Name: name });
      const { Mountpoint } = JSON.parse(volume) as EngineVolume;
      if (content !== "") writeFileSync(join(Mountpoint, FILE), content);
    },
    delete: async (name) => {
      await callEngine(host, "DELETE", `/volumes/${name}?force=1`);
    },
    contents: async () => {
      const volumes = (await listVolumes(host)).filter(({ Name }) => !Name.startsWith("waggle-"));
      const read = (file: string) => (existsSync(file) ? readFileSync(file, "utf8") : "");
      return Object.fromEntries(
        volumes.map(({ Name, Mountpoint }) => [Name, read(join(Mountpoint, FILE))]),
      );
    },
    reportedStores: async () =>
      (await listVolumes(host))
        .filter(({ Labels }) => Labels?.["waggle.volume-store.of"] !== undefined)
        .map(({ Name }) => storeIdOf(Name)!)
        .sort(),
    damage: async (storeId) => {
      const volume = await callEngine(host, "GET", `/volumes/${storeVolumeName(storeId)}`);
      const folder = join((JSON.parse(volume) as EngineVolume).Mountpoint, "store-1/data");
      const file = join(folder, readdirSync(folder)[0]!);
      const { atime, mtime } = statSync(file);
      writeFileSync(file, "?", { flag: "r+" });
      utimesSync(file, atime, mtime);
    },
    removeTar: () => void vi.stubEnv("PATH", host.directory),
  };
}

async function listVolumes(host: Host): Promise<EngineVolume[]> {
  const list = JSON.parse(await callEngine(host, "GET", "/volumes")) as { Volumes: EngineVolume[] };
  return list.Volumes;
}

/** Much faster than `host.docker`, which starts a program. */
async function callEngine(host: Host, method: string, path: string, body?: object) {
  const headers = { "content-type": "application/json" };
  const sent = request({ socketPath: host.engineSocket, method, path, headers, agent: false });
  sent.end(body && JSON.stringify(body));
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  const answer = await text(response);
  if (response.statusCode! >= 300) throw new Error(`${method} ${path} failed: ${answer}`);
  return answer;
}

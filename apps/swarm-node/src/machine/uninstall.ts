import { existsSync } from "node:fs";
import { readdir, readFile, rm, rmdir } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { createClient } from "@waggle/client";
import {
  findEngine,
  isServed,
  restoreDockerSocket,
  sharedSocketOf,
} from "@waggle/node/internal/host";
import { isRoot } from "@waggle/node/internal";
import { messageOf, refusal } from "../errors.ts";
import { type CliIo, defaultDataDirectory } from "../io/cli-io.ts";
import { findSystemd, readUnit, uninstallUnit, UNIT } from "../systemd/install.ts";
import { hasUsualSocket } from "../systemd/unit.ts";
import { DetachedNode } from "./detached-node.ts";
import { installationFolder } from "./setup.ts";
import { hasSystemd, removeSocketGroup, tryProgram } from "./system.ts";

/**
 * What a node that has left its swarm can have in its data directory. Users may keep other files
 * there, such as a backup.
 */
const OWN_FILES = [
  "docker.sock",
  "node.log",
  "node.pid",
  "relay",
  "has-overlay",
  "last-path",
  "local-ports.json",
];

/** The images that nodes have created or named. */
const OWN_IMAGE = /^waggle(?:\.invalid\/|-empty:)/;

/** The part of `machine rm` that runs on the machine. Resolves to messages for the user. */
export async function uninstallMachine(io: CliIo): Promise<string[]> {
  const [folder, data] = [installationFolder(), defaultDataDirectory(io.env)];
  await stopNode(folder, data, io);
  const engine = await cleanEngine(io).catch((error: unknown) => [
    `Docker stays. Its images named waggle.invalid were not removed: ${messageOf(error)}`,
  ]);
  if (isRoot()) {
    await restoreDockerSocket(join(data, "docker.sock"));
    await rm(sharedSocketOf(data), { force: true });
    // Another node may have its socket there.
    await rmdir(dirname(sharedSocketOf(data))).catch(() => undefined);
    await removeSocketGroup();
    // The table is left behind if a node has died while it replaced its relay.
    await tryProgram("nft", "delete", "table", "inet", "waggle_pause");
  }
  const launcher = resolve(folder, "../../bin/swarm-node");
  const isOwn = (await readFile(launcher, "utf8").catch(() => "")).includes(folder);
  const paths = [
    ...OWN_FILES.map((name) => join(data, name)),
    join(dirname(data), `.${basename(data)}.nodes`),
    ...(isOwn ? [launcher] : []),
    // Delete the installation folder last. If this run is interrupted, its presence tells the next
    // run that work remains.
    folder,
  ];
  for (const path of paths) await rm(path, { recursive: true, force: true });
  await rmdir(data).catch(() => undefined);
  const others = await readdir(data).catch(() => []);
  const kept = others.length === 0 ? [] : [`${data} stays, with: ${others.join(", ")}.`];
  return ["Waggle is uninstalled.", ...kept, ...engine];
}

async function stopNode(folder: string, data: string, io: CliIo): Promise<void> {
  const systemd = hasSystemd() ? findSystemd(io) : undefined;
  const unit = systemd && (await readUnit(join(systemd.folder, UNIT)));
  if (
    existsSync(join(data, "identity.json")) ||
    (unit !== undefined && !hasUsualSocket(unit, data))
  ) {
    throw refusal(
      "its node has not left its swarm, and does not answer. Nothing was uninstalled. Run this command again when the node runs there.",
    );
  }
  if (systemd !== undefined) await uninstallUnit(systemd);
  await new DetachedNode(folder, data).stop();
  if (await isServed(join(data, "docker.sock"))) {
    throw refusal(
      "a node runs there that `machine add` did not start. Stop it, and run this command again.",
    );
  }
}

async function cleanEngine({ env }: CliIo): Promise<string[]> {
  const socketPath = await findEngine({ env });
  if (socketPath === undefined) return [];
  const engine = createClient({ socketPath });
  try {
    const images = (await engine.request("GET", "/images/json")) as { RepoTags: string[] | null }[];
    for (const name of images.flatMap(({ RepoTags }) => RepoTags ?? [])) {
      if (OWN_IMAGE.test(name)) await engine.request("DELETE", `/images/${name}`);
    }
    const { Volumes } = (await engine.request("GET", "/volumes")) as {
      Volumes: { Name: string }[] | null;
    };
    const names = (Volumes ?? []).map(({ Name }) => Name);
    return [
      `Docker stays${names.length === 0 ? "" : `, with these volumes: ${names.join(", ")}`}.`,
    ];
  } finally {
    engine.close();
  }
}

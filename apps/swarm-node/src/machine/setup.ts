import { copyFile, mkdir, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { createClient } from "@waggle/client";
import { quote, writeWhole } from "@waggle/client/internal";
import { findEngine, sharedSocketOf, SYSTEM_DATA_DIRECTORY } from "@waggle/node/host";
import { connectFailure, isRoot } from "@waggle/node/internal";
import { askSocket, dockerSwarmPortOf } from "../doctor/machine/subject.ts";
import { refusal } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { MACHINE_RELEASES_KEPT } from "../limits.ts";
import { packageFolder } from "../own-files.ts";
import { pingNode, usualSockets } from "../remote/dial-stdio.ts";
import { VERSION } from "../version.ts";
import { startService } from "./start-service.ts";
import { admitUser, tryProgram } from "./system.ts";

export interface SetupRequest {
  /** The user of ssh, who must be able to open the socket. */
  readonly user: string;
  /** The ids of the nodes in the swarm that the machine is added to, if that is known. */
  readonly members: readonly string[] | undefined;
}

export interface SetupResult {
  /** Sentences for the user. */
  readonly notes: readonly string[];
  /** The group of the socket of root's node. */
  readonly gid: number | undefined;
  /** The UDP port of Docker Swarm's networks, if the Engine is in such a swarm. */
  readonly dockerSwarmPort?: number | undefined;
}

/** The part of `machine add` that runs on the machine, from `PREFIX/lib/waggle/releases/NAME`. */
export async function setUpMachine(request: SetupRequest, io: CliIo): Promise<SetupResult> {
  process.umask(0o022);
  const release = packageFolder();
  const folder = resolve(release, "../..");
  if (basename(dirname(release)) !== "releases")
    throw refusal("only `swarm-node machine add` runs this command.");
  const isRunning = await checkNode(request, io);
  const program = [await provideNode(folder), join(release, "bundle", "main.js")] as const;
  const launcher = resolve(folder, "../../bin/swarm-node");
  const script = `#!/bin/sh\nexec ${program.map(quote).join(" ")} "$@"\n`;
  const isUpdate = (await readFile(launcher, "utf8").catch(() => "")) !== script;
  const notes = [await startService({ folder, program, isUpdate, isRunning }, io)];
  if (!isRunning) await checkNode(request, io);
  // Only now, so that the next run knows whether this one got as far.
  await replaceFile(launcher, (path) => writeFile(path, script, { mode: 0o755 }));
  await removeOldReleases(release);
  const shared = sharedSocketOf(SYSTEM_DATA_DIRECTORY);
  const gid = isRoot() ? (await stat(shared)).gid : undefined;
  const group = gid === undefined ? undefined : await admitUser(request.user, String(gid));
  if (group !== undefined)
    notes.push(`Added ${request.user} to the group ${group}, whose members control the swarm.`);
  if (!isRoot())
    notes.push(
      `${request.user} is not root and may not use sudo without a password. A node of this user has no overlay networks, and no ports below 1024.`,
    );
  const engine = await findEngine({ env: io.env });
  notes.push(
    engine === undefined
      ? "There is no Docker Engine, so only services with `image: process` run there. The node finds one that you install later."
      : `Containers run in the Docker Engine at ${engine}.`,
  );
  if (engine === undefined) return { notes, gid };
  return { notes, gid, dockerSwarmPort: dockerSwarmPortOf(await askSocket(engine)) };
}

/** Resolves to whether a node runs. @throws NodeError if it is newer than this release, in another swarm, or closed to this user. */
async function checkNode({ members }: SetupRequest, { env }: CliIo): Promise<boolean> {
  for (const socketPath of usualSockets(env)) {
    if ((await connectFailure(socketPath)) === "EACCES")
      throw refusal(
        `root runs a node there, which this user may not use. Log in as root, or add the user to the group of ${socketPath}.`,
      );
    const { version } = (await pingNode(socketPath)) ?? {};
    if (version === undefined) continue;
    if (version.localeCompare(VERSION, "en", { numeric: true }) > 0)
      throw refusal(
        `its node has the release ${version}, and yours is ${VERSION}. The node was not changed. Update your swarm-node first.`,
      );
    const { NodeID: id } = (await createClient({ socketPath }).info()).Swarm;
    if (id === "" || members === undefined || members.includes(id)) return true;
    throw refusal(
      "its node belongs to another swarm, and stays there. To move it, run `swarm-node leave` on that machine first.",
    );
  }
  return false;
}

/** Root's node gets a copy of a Node in a home directory: its owner may delete it, and the users of tasks cannot reach it. */
async function provideNode(folder: string): Promise<string> {
  const { execPath } = process;
  if (!isRoot() || !/^\/(home|root)\//.test(execPath)) return execPath;
  const copy = join(folder, "bin", "node");
  await replaceFile(copy, (path) => copyFile(execPath, path));
  // It may need libraries beside it.
  if ((await tryProgram(copy, "--version")) !== undefined) return copy;
  await rm(copy);
  return execPath;
}

async function replaceFile(file: string, write: (path: string) => Promise<void>): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeWhole(file, write);
}

async function removeOldReleases(own: string): Promise<void> {
  const paths = (await readdir(dirname(own))).map((name) => join(dirname(own), name));
  const others = await Promise.all(
    paths
      .filter((path) => path !== own)
      .map(async (path) => ({ path, mtimeMs: (await stat(path)).mtimeMs })),
  );
  others.sort((a, b) => b.mtimeMs - a.mtimeMs);
  for (const { path } of others.slice(MACHINE_RELEASES_KEPT - 1))
    await rm(path, { recursive: true });
}

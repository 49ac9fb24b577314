import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { createClient, type SwarmInfoJson } from "@waggle/client";
import { quote, waitFor, writeFileAtomically } from "@waggle/client/internal";
import { type SetupRequest, type SetupResult, wasRemoved } from "@waggle/machines";
import {
  findEngine,
  MOVED_ENGINE_SOCKET,
  sharedSocketOf,
  SYSTEM_DATA_DIRECTORY,
} from "@waggle/node/internal/host";
import { connectFailure, isRoot, systemDisk } from "@waggle/node/internal";
import { checkEngineView } from "../doctor/machine/confined-engine.ts";
import { initBesideDocker, LISTEN_BESIDE_DOCKER } from "../doctor/machine/docker-swarm.ts";
import { querySocket, dockerSwarmPortOf } from "../doctor/machine/local-node-facts.ts";
import { refusal } from "../errors.ts";
import { type CliIo, defaultDataDirectory } from "../io/cli-io.ts";
import { MACHINE_RELEASES_KEPT } from "../limits.ts";
import { packageFolder } from "../own-files.ts";
import { pingNode, usualSockets } from "../remote/dial-stdio.ts";
import { VERSION } from "../version.ts";
import { optionsAfterLostAddress } from "./lost-address.ts";
import { ensureNodeJs } from "./ensure-nodejs.ts";
import { startService } from "./start-service.ts";
import { addUserToSocketGroup, hasSystemd, NODE_WAIT } from "./system.ts";
import { prepareHold, removeHold } from "./upgrade-hold.ts";

/** `PREFIX/lib/waggle`, whose folder `releases` has this program. */
export function installationFolder(): string {
  if (basename(dirname(packageFolder())) === "releases") return resolve(packageFolder(), "../..");
  throw refusal("only `swarm-node machine add` and `machine rm` run this command.");
}

/** The part of `machine add` that runs on the machine, from `PREFIX/lib/waggle/releases/NAME`. */
export async function setUpMachine(request: SetupRequest, io: CliIo): Promise<SetupResult> {
  process.umask(0o022);
  const folder = installationFolder();
  const { holdChange } = request;
  const isRollback = holdChange?.type === "rollback";
  const release = isRollback ? join(folder, "releases", holdChange.hold.release) : packageFolder();
  const isRunning = await checkNode(request, io);
  const node = await ensureNodeJs(folder, request.node);
  const program = [node, join(release, "bundle", "main.js")] as const;
  const launcher = resolve(folder, "../../bin/swarm-node");
  const script = `#!/bin/sh\n# Node ${process.version}\nexec ${program.map(quote).join(" ")} "$@"\n`;
  const isUpdate = (await readFile(launcher, "utf8").catch(() => "")) !== script;
  const dataDirectory = defaultDataDirectory(io.env);
  const { mustRestart = false, wanted } = request;
  const options = request.options ?? (await optionsAfterLostAddress(dataDirectory, wanted));
  const { isHeld, heldRelease } = await prepareHold(folder, holdChange);
  const startMessage = await startService(
    { folder, program, options, isRunning, isHeld, mustRestart: isUpdate || mustRestart },
    io,
  );
  const notes = [
    startMessage ??
      "A node runs there that this command did not start. Restart it yourself to update it.",
  ];
  if (!isRunning) await checkNode(request, io);
  // The launcher is written last, so that the next run knows whether this one got as far.
  await mkdir(dirname(launcher), { recursive: true });
  await writeFileAtomically(launcher, (path) => writeFile(path, script, { mode: 0o755 }));
  await systemDisk.sync(dirname(launcher));
  if (!isRollback) await removeOldReleases(release, heldRelease);
  else if (startMessage !== undefined) await removeHold(folder);
  const shared = sharedSocketOf(SYSTEM_DATA_DIRECTORY);
  const gid = isRoot() ? (await stat(shared)).gid : undefined;
  const group =
    gid === undefined ? undefined : await addUserToSocketGroup(request.user, String(gid));
  if (group !== undefined) {
    notes.push(`Added ${request.user} to the group ${group}, whose members control the swarm.`);
  }
  const result = { notes, node, gid, isForeign: startMessage === undefined };
  const engine = await findEngine({ env: io.env });
  notes.push(
    engine === undefined
      ? "There is no Docker Engine, so only services with `image: process` run there. The node finds one that you install later."
      : `Containers run in the Docker Engine at ${engine}.`,
  );
  if (engine === undefined) return result;
  for (const { subject, message, fix } of await checkEngineView(engine, dataDirectory)) {
    notes.push(`Warning: the ${subject} ${message}. Fix: ${fix}.`);
  }
  const socket = isRoot() ? shared : usualSockets(io.env)[0];
  if (engine !== MOVED_ENGINE_SOCKET) {
    notes.push(
      `On the machine, \`docker -H unix://${socket}\` reaches the swarm.` +
        (isRoot() && hasSystemd()
          ? " For plain `docker`: sudo swarm-node systemd install --take-docker-socket"
          : ""),
    );
  }
  const port = dockerSwarmPortOf(await querySocket(engine));
  if (port === undefined) return result;
  return {
    ...result,
    besideDocker: { port, listenAddr: LISTEN_BESIDE_DOCKER, init: initBesideDocker(port) },
  };
}

/**
 * Resolves to whether a node runs.
 * @throws NodeError if it is newer than this release, in another swarm, or closed to this user.
 */
async function checkNode({ members }: SetupRequest, { env }: CliIo): Promise<boolean> {
  for (const socketPath of usualSockets(env)) {
    if ((await connectFailure(socketPath)) === "EACCES") {
      throw refusal(
        `root runs a node there, which this user may not use. Log in as root, or add the user to the group of ${socketPath}.`,
      );
    }
    const { version } = (await pingNode(socketPath)) ?? {};
    if (version === undefined) continue;
    if (version.localeCompare(VERSION, "en", { numeric: true }) > 0) {
      throw refusal(
        `its node has the release ${version}, and yours is ${VERSION}. The node was not changed. Update your swarm-node first.`,
      );
    }
    const fetchSwarmInfo = async (): Promise<SwarmInfoJson> =>
      (await createClient({ socketPath }).info()).Swarm;
    const own = await fetchSwarmInfo();
    if (
      own.NodeID === "" ||
      members === undefined ||
      members.includes(own.NodeID) ||
      wasRemoved(own)
    ) {
      return true;
    }
    // The node may not have learned yet that it was removed from this swarm.
    const knowsMember = own.RemoteManagers?.some(({ NodeID }) => members.includes(NodeID));
    const hasLearnedOfRemoval = async () => (wasRemoved(await fetchSwarmInfo()) ? true : undefined);
    if (knowsMember && (await waitFor(NODE_WAIT, hasLearnedOfRemoval))) return true;
    throw refusal(
      "its node belongs to another swarm, and stays there. To move it, run `swarm-node leave` on that machine first.",
    );
  }
  return false;
}

async function removeOldReleases(own: string, held: string | undefined): Promise<void> {
  const paths = (await readdir(dirname(own))).map((name) => join(dirname(own), name));
  const others = await Promise.all(
    paths
      .filter((path) => path !== own && basename(path) !== held)
      .map(async (path) => ({ path, mtimeMs: (await stat(path)).mtimeMs })),
  );
  others.sort((a, b) => b.mtimeMs - a.mtimeMs);
  for (const { path } of others.slice(MACHINE_RELEASES_KEPT - 1)) {
    // Rename before deleting: a partly deleted folder with a release's name would be taken for a
    // complete release.
    const removed = `${path}.${process.pid}`;
    await rename(path, removed);
    await rm(removed, { recursive: true });
  }
}

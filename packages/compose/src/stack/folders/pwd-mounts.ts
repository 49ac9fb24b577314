// `${PWD}/file` names a file of this machine, as `./file` does. But a stack may have data at that
// path of a node.
import { realpath } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import type { Project } from "../../model/project.ts";
import type { Mount } from "../../model/service.ts";
import type { Diagnostics } from "../diagnostics.ts";
import { escapeTemplate, serviceName } from "../text.ts";
import type { FolderContents } from "./contents.ts";
import type { MountHistory } from "./history.ts";
import { pathWithin, displayPath, tryStat } from "./paths.ts";

interface PwdMount {
  readonly mount: Mount;
  readonly report: Diagnostics;
  /** The source, as if it were written as a relative path. */
  readonly local: string;
  /** The host path that the deployed stack uses for it. */
  readonly deployed: string | undefined;
}

/**
 * Returns the project with bind mounts that begin with `${PWD}` treated as relative, unless the
 * deployed stack already uses them as host paths.
 */
export async function withPwdMounts(
  project: Project,
  history: MountHistory,
  contents: FolderContents,
  root: Diagnostics,
): Promise<Project> {
  const mounts = await findPwdMounts(project, history, root);
  const sources = new Map<Mount, string>();
  const relatives = new Set<string>();
  for (const { mount, report, local, deployed } of mounts) {
    const kept = deployed ?? sharedPathOf(local, mounts);
    sources.set(mount, kept ?? local);
    if (kept === undefined) {
      relatives.add([...report.path, "source"].join("/"));
      continue;
    }
    const advice = `To keep it, write that path. To use the files of this machine instead, write ${displayPath(project, local)}`;
    if ((await contents.inGit(local))?.tracked.length) {
      report.refuse(
        `the stack mounts ${kept} of the nodes, which does not get the files that Git tracks here. ${advice}`,
      );
    } else if (deployed === undefined || (await contents.untracked(local)).length > 0) {
      report.notice(
        `${kept} stays a path of the nodes, because the stack may have data there. ${advice}`,
      );
    }
  }
  const services = Object.entries(project.model.services).map(([key, service]) => {
    const volumes = service.volumes?.map((mount) => {
      const source = sources.get(mount);
      return source === undefined ? mount : { ...mount, source };
    });
    return [key, { ...service, ...(volumes && { volumes }) }] as const;
  });
  return {
    ...project,
    model: { ...project.model, services: Object.fromEntries(services) },
    wasRelative: (path) => relatives.has(path.join("/")) || project.wasRelative(path),
  };
}

async function findPwdMounts(
  project: Project,
  history: MountHistory,
  root: Diagnostics,
): Promise<PwdMount[]> {
  const { PWD: pwd = "" } = project.env;
  const found: PwdMount[] = [];
  for (const [key, { volumes = [] }] of Object.entries(project.model.services)) {
    for (const [index, mount] of volumes.entries()) {
      const report = root.at("services", key, "volumes", index);
      if (mount.type !== "bind" || project.beganWithPwd?.([...report.path, "source"]) !== true) {
        continue;
      }
      // If PWD does not exist on this machine, the user set it deliberately to a path on the nodes.
      if ((await tryStat(pwd)) === undefined) continue;
      const { source = "", target = "" } = mount;
      const local = await resolveLocalPath(project, pwd, source);
      const bound = history.boundPathAt(
        serviceName(project.model.name, key),
        escapeTemplate(target),
      );
      // Another machine may have deployed the stack from another folder.
      const isBound = bound?.endsWith(source.slice(pwd.length)) === true;
      const isKnown = history.hasNodePath(source) && !history.isConverted(local);
      const known = isKnown ? source : undefined;
      found.push({ mount, report, local, deployed: isBound ? bound : known });
    }
  }
  return found;
}

/**
 * Resolves a source that begins with PWD. The shell's PWD keeps symbolic links. The name of a
 * volume must not depend on them.
 */
async function resolveLocalPath(
  { directory }: Project,
  pwd: string,
  source: string,
): Promise<string> {
  const path = resolve(await realpath(pwd), relative(pwd, source));
  const relativePath = pathWithin(await realpath(directory), path);
  return relativePath === undefined ? path : join(directory, relativePath);
}

/**
 * Returns the host path for a new mount that overlaps an already deployed host mount, so that both
 * see the same files.
 */
function sharedPathOf(path: string, mounts: readonly PwdMount[]): string | undefined {
  for (const { local, deployed } of mounts) {
    if (
      deployed !== undefined &&
      (pathWithin(local, path) ?? pathWithin(path, local)) !== undefined
    ) {
      return join(deployed, relative(local, path));
    }
  }
  return undefined;
}

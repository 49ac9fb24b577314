import {
  HOST_ACCESS_FEATURE,
  TEMPLATES_FEATURE,
  VOLUME_FILES_FEATURE,
  VOLUMES_FEATURE,
} from "@waggle/swarm-state";
import type { ExecutorDescription } from "../../executor.ts";
import type { EngineClient } from "./client.ts";
import { readGenericResources } from "./generic-resources.ts";
import { at, listAt, textAt } from "./json.ts";
import { readPlugins } from "./plugins.ts";

/** Properties of the Engine. */
export interface EngineInfo {
  readonly description: ExecutorDescription;
  /** Of its machine, which may be a virtual one. Empty if the Engine does not say. */
  readonly platform: { readonly os: string; readonly architecture: string };
  /** Whether its firewall is nftables, not iptables. */
  readonly usesNftables: boolean;
  /** Whether containers continue while the Engine is down. */
  readonly hasLiveRestore: boolean;
  readonly hasSeLinux: boolean;
  /** The host's user id of root in containers. 0, unless user namespaces are enabled. */
  readonly rootUid: number;
  readonly rootGid: number;
  /** Where it keeps images and containers, on its own machine. */
  readonly rootFolder: string;
}

export async function readEngineInfo(
  engine: EngineClient,
  signal: AbortSignal,
): Promise<EngineInfo> {
  const answer = await engine.call("GET", "/info", { signal });
  const uses = (name: string): boolean =>
    listAt(answer, "SecurityOptions").some((option) => String(option).startsWith(`name=${name}`));
  // With user namespaces, the Engine's folder is named after the first ids, e.g. `/var/lib/docker/100000.100000`.
  const ids = /\/(\d+)\.(\d+)$/.exec(textAt(answer, "DockerRootDir"));
  const [, uid = "0", gid = "0"] = uses("userns") && ids !== null ? ids : [];
  return {
    description: {
      version: textAt(answer, "ServerVersion"),
      labels: Object.fromEntries(
        listAt(answer, "Labels").map((label) => splitLabel(String(label))),
      ),
      plugins: await readPlugins(engine, answer, signal),
      features: [HOST_ACCESS_FEATURE, TEMPLATES_FEATURE, VOLUMES_FEATURE, VOLUME_FILES_FEATURE],
      genericResources: readGenericResources(answer),
    },
    platform: { os: textAt(answer, "OSType"), architecture: textAt(answer, "Architecture") },
    usesNftables: textAt(answer, "FirewallBackend", "Driver").startsWith("nftables"),
    // Podman's containers do not depend on its service.
    hasLiveRestore:
      at(answer, "LiveRestoreEnabled") === true || at(answer, "BuildahVersion") !== undefined,
    hasSeLinux: uses("selinux"),
    rootUid: Number(uid),
    rootGid: Number(gid),
    rootFolder: textAt(answer, "DockerRootDir"),
  };
}

function splitLabel(label: string): [string, string] {
  const at = label.indexOf("=");
  return at < 0 ? [label, ""] : [label.slice(0, at), label.slice(at + 1)];
}

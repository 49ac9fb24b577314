import { machine, platform } from "node:os";
import {
  type EnginePlugin,
  type GenericResource,
  type NodeVolumes,
  TEMPLATES_FEATURE,
} from "@waggle/swarm-state";
import {
  ENGINE_PLATFORM_FEATURE,
  HOST_ACCESS_FEATURE,
  UNREAD_FEATURES,
  VOLUMES_FEATURE,
} from "@waggle/swarm-state/internal";
import { at, listAt, numberAt, textAt } from "../../base/json.ts";
import type { ExecutorDescription } from "../../executor.ts";
import type { EngineClient } from "./client.ts";
import { isEngineUnreachable } from "./errors.ts";

const TYPES = ["Volume", "Network", "Log"] as const;

/**
 * The drivers of an Engine, in a fixed order. Its response to `/info` lacks volume and log plugins
 * of `docker plugin install`.
 * @throws EngineError if the Engine is unreachable.
 */
async function readPlugins(
  engine: EngineClient,
  info: unknown,
  signal: AbortSignal,
): Promise<readonly EnginePlugin[]> {
  // Podman and some proxies refuse this route.
  const installed = await engine.call("GET", "/plugins", { signal }).catch((error: unknown) => {
    if (isEngineUnreachable(error)) throw error;
  });
  const enabled = listAt(installed).filter((plugin) => at(plugin, "Enabled") === true);
  return TYPES.flatMap((type) => {
    const prefix = `docker.${type.toLowerCase()}driver/`;
    const isOfType = (plugin: unknown): boolean =>
      listAt(plugin, "Config", "Interface", "Types").some((each) =>
        String(each).startsWith(prefix),
      );
    const names = new Set([
      ...listAt(info, "Plugins", type).map(String),
      ...enabled.filter(isOfType).map((plugin) => textAt(plugin, "Name")),
    ]);
    return [...names].sort().map((name) => ({ type, name }));
  });
}

/**
 * Reads the generic resources of an Engine's `/info`, which lists each named unit on its own.
 * `undefined` if there are none.
 */
export function readGenericResources(info: unknown): readonly GenericResource[] | undefined {
  const byKind = new Map<string, GenericResource>();
  for (const item of listAt(info, "GenericResources")) {
    const isNamed = at(item, "NamedResourceSpec") !== undefined;
    const spec = at(item, isNamed ? "NamedResourceSpec" : "DiscreteResourceSpec");
    const kind = textAt(spec, "Kind");
    if (kind === "") continue;
    const { names = [] } = byKind.get(kind) ?? {};
    const all = [...names, textAt(spec, "Value")];
    byKind.set(
      kind,
      isNamed
        ? { kind, count: all.length, names: all }
        : { kind, count: Math.max(0, numberAt(spec, "Value")) },
    );
  }
  return byKind.size === 0 ? undefined : [...byKind.values()];
}

/** Properties of the Engine. */
export interface EngineInfo {
  readonly description: ExecutorDescription;
  /** The platform of the Engine's host, which may be a virtual machine. Empty if not reported. */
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
  // With user namespaces, the Engine's folder is named after the first ids, e.g.
  // `/var/lib/docker/100000.100000`.
  const ids = /\/(\d+)\.(\d+)$/.exec(textAt(answer, "DockerRootDir"));
  const [, uid = "0", gid = "0"] = uses("userns") && ids !== null ? ids : [];
  return {
    description: {
      version: textAt(answer, "ServerVersion"),
      labels: Object.fromEntries(
        listAt(answer, "Labels").map((label) => splitLabel(String(label))),
      ),
      plugins: await readPlugins(engine, answer, signal),
      features: [
        HOST_ACCESS_FEATURE,
        TEMPLATES_FEATURE,
        VOLUMES_FEATURE,
        ...UNREAD_FEATURES.withEngine,
      ],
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

/** The platform of containers. That of this machine, unless the Engine has named another. */
export function platformOf(info: EngineInfo | undefined): EngineInfo["platform"] {
  const { os = "", architecture = "" } = info?.platform ?? {};
  const isKnown = os !== "" && architecture !== "";
  return isKnown ? { os, architecture } : { os: platform(), architecture: machine() };
}

/**
 * The description of the Engine, with `added` features, and with its platform if that is not the
 * one of this machine.
 */
export function describeEngine(
  info: EngineInfo | undefined,
  added: readonly string[] = [],
  volumes?: NodeVolumes,
): ExecutorDescription | undefined {
  if (info === undefined) return undefined;
  const { os, architecture } = platformOf(info);
  const features = [...(info.description.features ?? []), ...added];
  if (os !== platform() || architecture !== machine()) {
    features.push(`${ENGINE_PLATFORM_FEATURE}${os}/${architecture}`);
  }
  return { ...info.description, features, ...(volumes && { volumes }) };
}

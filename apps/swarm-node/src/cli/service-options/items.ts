// The items of the lists in a spec, in Docker's notation.
import { isIP } from "node:net";
import { resolve } from "node:path";
import type { ContainerSpecJson, MountJson, PortJson, TaskSpecJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import { withValue } from "../arguments.ts";
import type { SpecChangeContext, ListItemRules } from "./flags.ts";
import {
  bytes,
  count,
  type Fields,
  fields,
  fileMode,
  integer,
  oneOf,
  pairs,
  port,
  refuse,
  splitPair,
} from "./values.ts";

type ItemOf<T extends readonly unknown[] | undefined> = NonNullable<T>[number];

/** Items that are used as they are written. */
export function words(removedBy: string, read = (text: string) => text): ListItemRules<string> {
  return { read: (text) => [read(text)], keyOf: String, removedBy };
}

export function address(text: string): string {
  return isIP(text) === 0 ? refuse(`"${text}" is not an IP address.`) : text;
}

export const variables: ListItemRules<string> = {
  read: (text) => [/^[^=]/.test(text) ? text : refuse("write KEY=value.")],
  resolve: (entry, { io }) => withValue(entry, io.env),
  keyOf: (entry) => entry.replace(/=.*/s, ""),
  removedBy: "key",
};

/** The rules for `--host`. The spec stores each entry as a line of `/etc/hosts`. */
export const hosts: ListItemRules<string> = {
  read: (text) => {
    const [name, ip] = splitHost(text);
    return [`${address(ip ?? refuse("write NAME:ADDRESS, such as db:10.0.0.5."))} ${name}`];
  },
  keyOf: String,
  removedBy: "name[:address]",
  removes: (text) => (line) => {
    const [name, ip] = splitHost(text);
    const [known, ...names] = line.split(/\s+/);
    return names.includes(name) && (ip ?? known) === known;
  },
};

function splitHost(text: string): readonly [name: string, address: string | undefined] {
  const [, name = text, ip] = /^([^:=]+)[:=]\[?(.*?)]?$/.exec(text) ?? [];
  return [name, ip];
}

const ulimitName = oneOf(
  ..."core cpu data fsize locks memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack".split(
    " ",
  ),
);

export const ulimits: ListItemRules<ItemOf<ContainerSpecJson["Ulimits"]>> = {
  read: (text) => {
    const [, name, soft = "", hard = soft] = /^(\w+)=([^:]+)(?::(.+))?$/.exec(text) ?? [];
    if (name === undefined) refuse("write NAME=SOFT or NAME=SOFT:HARD, such as nofile=1024:4096.");
    const [Soft, Hard] = [integer(soft), integer(hard)];
    // -1 is no limit.
    if (Hard !== -1 && (Soft === -1 || Soft > Hard)) {
      refuse("the soft limit is above the hard one.");
    }
    return [{ Name: ulimitName(name), Soft, Hard }];
  },
  keyOf: ({ Name }) => Name,
  removedBy: "name",
};

type Resources = NonNullable<NonNullable<TaskSpecJson["Resources"]>["Reservations"]>;

export const genericResources: ListItemRules<ItemOf<Resources["GenericResources"]>> = {
  read: (text) =>
    text.split(",").map((part) => {
      const [kind, amount = ""] = splitPair(part);
      return { DiscreteResourceSpec: { Kind: kind, Value: count(amount) } };
    }),
  keyOf: (resource) => resource.DiscreteResourceSpec?.Kind ?? "",
  removedBy: "kind",
};

export const preferences: ListItemRules<
  ItemOf<NonNullable<TaskSpecJson["Placement"]>["Preferences"]>
> = {
  read: (text) => {
    const label = /^spread=(.+)$/.exec(text)?.[1] ?? refuse("write spread=node.labels.KEY.");
    return [{ Spread: { SpreadDescriptor: label } }];
  },
  keyOf: ({ Spread }) => `spread=${Spread.SpreadDescriptor}`,
  removedBy: "spread=label",
};

const BIND_RECURSIVE = {
  enabled: {},
  disabled: { BindOptions: { NonRecursive: true } },
  writable: { BindOptions: { ReadOnlyNonRecursive: true } },
  readonly: { BindOptions: { ReadOnlyForceRecursive: true } },
} as const;

const MOUNT_FIELDS: Fields<MountJson> = {
  texts: {
    type: (type) => ({ Type: oneOf("volume", "bind", "tmpfs", "image")(type.toLowerCase()) }),
    "source|src": (path) => ({ Source: path.startsWith(".") ? resolve(path) : path }),
    "target|dst|destination": (Target) => ({ Target }),
    // Only Docker Desktop uses it.
    consistency: () => ({}),
    "bind-propagation": (text) => ({ BindOptions: { Propagation: text.toLowerCase() } }),
    "bind-recursive": (text) =>
      BIND_RECURSIVE[oneOf("enabled", "disabled", "writable", "readonly")(text)],
    "volume-subpath": (Subpath) => ({ VolumeOptions: { Subpath } }),
    "volume-label": (text) => ({ VolumeOptions: { Labels: pairs([text]) } }),
    "volume-driver": (Name) => ({ VolumeOptions: { DriverConfig: { Name } } }),
    "volume-opt": (text) => ({ VolumeOptions: { DriverConfig: { Options: pairs([text]) } } }),
    "tmpfs-size": (text) => ({ TmpfsOptions: { SizeBytes: bytes(text) } }),
    "tmpfs-opt": (text) => ({ TmpfsOptions: { Options: [text.split("=")] } }),
    "tmpfs-mode": (text) => ({ TmpfsOptions: { Mode: fileMode(text) } }),
  },
  switches: {
    "readonly|ro": (ReadOnly) => ({ ReadOnly }),
    "volume-nocopy": (NoCopy) => ({ VolumeOptions: { NoCopy } }),
  },
};

export const mounts: ListItemRules<MountJson> = {
  read: (text) => {
    const mount = { Type: "volume" as const, ...fields(text, MOUNT_FIELDS) };
    const { BindOptions: bind, VolumeOptions: volume, TmpfsOptions: tmpfs } = mount;
    for (const [type, given] of Object.entries({ bind, volume, tmpfs })) {
      if (given !== undefined && type !== mount.Type) refuse(`fields ${type}-… need type=${type}.`);
    }
    return mount.Target === undefined ? refuse("a mount needs target=PATH.") : [mount];
  },
  keyOf: ({ Target = "" }) => Target,
  removedBy: "target",
};

export const devices: ListItemRules<ItemOf<ContainerSpecJson["Devices"]>> = {
  read: (text) => {
    const [, PathOnHost, PathInContainer, CgroupPermissions] =
      /^(\/[^:]+)(?::(\/[^:]+))?(?::([rwm]{1,3}))?$/.exec(text) ?? [];
    if (PathOnHost === undefined) {
      refuse("write a path such as /dev/fuse, or /dev/sdb:/dev/xvda:r.");
    }
    return [{ PathOnHost, PathInContainer, CgroupPermissions }];
  },
  keyOf: ({ PathOnHost, PathInContainer = PathOnHost }) => PathInContainer,
  removedBy: "target",
};

const protocol = oneOf("tcp", "udp", "sctp");

const PORT_FIELDS: Fields<PortJson> = {
  texts: {
    published: (text) => ({ PublishedPort: port(text) }),
    target: (text) => ({ TargetPort: port(text) }),
    protocol: (text) => ({ Protocol: protocol(text) }),
    mode: (text) => ({ PublishMode: oneOf("ingress", "host")(text) }),
    address: (text) => ({ HostIP: address(text) }),
  },
};

export const ports: ListItemRules<PortJson> = {
  read: (text) =>
    (text.includes("=") ? [fields(text, PORT_FIELDS)] : readShortPorts(text)).map((given) =>
      given.TargetPort === undefined
        ? refuse("a port needs target=PORT.")
        : {
            Protocol: "tcp",
            PublishMode: given.HostIP === undefined ? "ingress" : "host",
            ...given,
          },
    ),
  keyOf: (given) => `${given.HostIP}:${given.PublishedPort ?? 0}:${targetOf(given)}`,
  removedBy: "target[/udp]",
  removes: (text) => {
    const targets = ports.read(text).map(targetOf);
    return (given) => targets.includes(targetOf(given));
  },
};

function targetOf(given: PortJson): string {
  return `${given.TargetPort}/${given.Protocol}/${given.PublishMode}`;
}

/** `80`, `8080:80/udp`, `8080-8082:80-82` or `127.0.0.1:8080:80`. */
function readShortPorts(text: string): PortJson[] {
  const [, ip, outer, inner, kind = "tcp"] =
    /^(?:(?:\[?([\da-f.:]+)]?:)?([\d-]+):)?([\d-]+)(?:\/(\w+))?$/i.exec(text) ?? [];
  if (inner === undefined) {
    refuse("write ports such as 8080:3000, 5353:53/udp, 3000 or 127.0.0.1:8080:3000.");
  }
  const [targets, published] = [portRange(inner), outer === undefined ? [] : portRange(outer)];
  if (outer !== undefined && published.length !== targets.length) {
    refuse("both ranges must have the same number of ports.");
  }
  return targets.map((target, index) => ({
    Protocol: protocol(kind.toLowerCase()),
    TargetPort: target,
    PublishedPort: published[index],
    ...(ip !== undefined && { HostIP: address(ip) }),
  }));
}

function portRange(text: string): number[] {
  const [first = 0, last = first, ...more] = text.split("-").map(port);
  if (last < first || more.length > 0) refuse(`${text} is not a range such as 8080-8082.`);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

type Attachment = ItemOf<TaskSpecJson["Networks"]>;

const NETWORK_FIELDS: Fields<Partial<Attachment>> = {
  texts: {
    name: (Target) => ({ Target }),
    alias: (alias) => ({ Aliases: [alias] }),
    "driver-opt": (text) => ({ DriverOpts: pairs([text]) }),
  },
};

export const networks: ListItemRules<Attachment> = {
  read: (text) => {
    const given = text.includes("=") ? fields(text, NETWORK_FIELDS) : { Target: text };
    const { Target: name = "" } = given;
    return name === "" ? refuse("a network needs a name.") : [{ ...given, Target: name }];
  },
  resolve: async (given, context) => ({ ...given, Target: await networkId(given.Target, context) }),
  keyOf: ({ Target }) => Target,
  removedBy: "network",
  removes: (name) => async (known, context) => known.Target === (await networkId(name, context)),
};

/**
 * Resolves a network name to its id. Specs store the names of predefined networks, because their
 * ids differ between nodes.
 */
async function networkId(name: string, { client }: SpecChangeContext): Promise<string> {
  if (["host", "bridge", "none"].includes(name)) return name;
  const found = await client.networks.inspect(name).catch((error: unknown) => {
    throw isNotFound(error) ? missing("network", name) : error;
  });
  return found.Id;
}

type FileTarget = ItemOf<ContainerSpecJson["Secrets"]>["File"];

const FILE_FIELDS: Fields<FileTarget & { readonly source?: string }> = {
  texts: {
    "source|src": (source) => ({ source }),
    target: (Name) => ({ Name }),
    uid: (UID) => ({ UID }),
    gid: (GID) => ({ GID }),
    mode: (text) => ({ Mode: fileMode(text) }),
  },
};

/** Reads the name of a secret or config, and the file in which tasks get it. */
function readFile(text: string): readonly [name: string, file: FileTarget] {
  const { source = "", ...file } = text.includes("=")
    ? fields(text, FILE_FIELDS)
    : { source: text };
  if (source === "") refuse("write a name, or source=NAME.");
  return [source, { Name: source, UID: "0", GID: "0", Mode: 0o444, ...file }];
}

/**
 * Resolves a secret or config by its exact name. Matching an id prefix could give a task the wrong
 * secret.
 */
async function fileId(kind: "secret" | "config", name: string, { client }: SpecChangeContext) {
  const [found] = await client[`${kind}s`].list({ filters: { names: name } });
  if (found === undefined) throw missing(kind, name);
  return found.ID;
}

function missing(kind: string, name: string): Error {
  return new Error(
    `${kind} ${name} not found. Nothing changed. \`swarm-node ${kind} create\` creates it.`,
  );
}

export const secrets: ListItemRules<ItemOf<ContainerSpecJson["Secrets"]>> = {
  read: (text) => {
    const [name, file] = readFile(text);
    return [{ SecretID: "", SecretName: name, File: file }];
  },
  resolve: async (given, context) => ({
    ...given,
    SecretID: await fileId("secret", given.SecretName, context),
  }),
  keyOf: ({ SecretName, File }) => `${SecretName} ${File.Name}`,
  removedBy: "secret",
  removes: (name) => (known) => known.SecretName === name,
};

export const configs: ListItemRules<ItemOf<ContainerSpecJson["Configs"]>> = {
  read: (text) => {
    const [name, file] = readFile(text);
    return [{ ConfigID: "", ConfigName: name, File: file }];
  },
  resolve: async (given, context) => ({
    ...given,
    ConfigID: await fileId("config", given.ConfigName, context),
  }),
  keyOf: ({ ConfigName, File }) => `${ConfigName} ${File.Name}`,
  removedBy: "config",
  removes: (name) => (known) => known.ConfigName === name,
};

// Finds the Traefik service of a project, and reads its configuration.
import type { Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import { listFolder, type MountedFile, mountsOf, readSettings, sourceOf } from "./proxy-files.ts";
import { below, note, type Remark, type Setting, type Settings, todo } from "./settings.ts";

/** The Traefik service of a project. */
export interface Proxy {
  readonly service: Service;
  /** What Traefik calls the static configuration: entry points and providers. */
  readonly settings: Settings;
  /** The routers, middlewares and TLS options of the file provider. */
  readonly dynamic: Settings;
  readonly mounts: ReadonlyMap<string, MountedFile>;
  readonly remarks: readonly Remark[];
  /** The reasons for which no router may become an open route. */
  readonly closedBy: readonly Remark[];
}

const DEFAULT_FILES = ["/etc/traefik/traefik", "/traefik"].flatMap((base) =>
  ["toml", "yaml", "yml"].map((extension) => `${base}.${extension}`),
);

/** The remarks on settings of the proxy whose counterpart belongs to the swarm, or is missing. */
const ADVICE: readonly (readonly [RegExp, typeof note, string])[] = [
  [
    /^certificatesresolvers\./,
    note,
    "the swarm orders certificates after `swarm-node certificate authority set`",
  ],
  [
    /\.(?:forwardedheaders|proxyprotocol)\.trustedips$/,
    note,
    "name these with `swarm-node route proxies set`",
  ],
  [
    /^providers\.\w+\.defaultrule$/,
    todo,
    "not translated. Add routes to the services without a rule",
  ],
  [
    /^providers\.(?!docker|swarm|file|providersthrottle)/,
    todo,
    "the routers of this provider were not read",
  ],
  [/^(?:tcp|udp)\.routers\./, todo, "routes carry only HTTP. Publish the port instead"],
  [
    /^tls\.(?:certificates|stores)\./,
    todo,
    "the swarm issues its own certificates. To keep yours, add `certificate` and `key` to the routes",
  ],
];

/** Whether a service runs Traefik. */
export function isProxy(key: string, { image, command }: Service): boolean {
  return (
    /(?:^|\/)traefik(?:[:@][^/]*)?$/.test(image ?? key) ||
    (command ?? []).some((word) => /^--providers\.(?:docker|swarm)\b/i.test(word))
  );
}

/** Reads the configuration of a Traefik service. */
export async function readProxy(project: Project, key: string, service: Service): Promise<Proxy> {
  const place = project.locate(["services", key]);
  const mounts = mountsOf(project.model, service);
  const remarks: Remark[] = [];
  const closedBy: Remark[] = [];
  const read = async (path: string): Promise<Settings> => {
    const { settings, unread } = await readSettings(sourceOf(mounts, path));
    const file = { name: path, place };
    if (unread === "harmless") {
      remarks.push(note(file, "not read, as it is not plain YAML. It names no protection"));
    } else if (unread === "missing") {
      closedBy.push(todo(file, "not found in the project, and it may protect any router"));
    } else if (unread) closedBy.push(todo(file, "not plain YAML, and it may protect any router"));
    return new Map(settings);
  };

  // Traefik uses only the first that exists: a file, flags, or variables.
  const flags = flagsOf(service, place);
  const [named] = ["configfile", "c"].flatMap((flag) => flags.get(flag)?.value ?? []);
  const file = named ?? (await findDefaultFile(mounts));
  const inline = [flags, variablesOf(service, place)].find((each) =>
    [...each.keys()].some((name) => /^(?:providers|docker)\b/.test(name)),
  );
  const settings =
    inline && file === undefined ? inline : await read(file ?? "/etc/traefik/traefik.yml");
  // Traefik 1 has all settings of an entry point in the value of one flag.
  if (
    flags.has("entrypoints") &&
    /\s(?:auth\.|whitelist|ca:)/i.test(service.command?.join(" ") ?? "")
  ) {
    closedBy.push(todo({ name: "--entrypoints", place }, "its protection is not translated"));
  }

  const provider = below(settings, "providers.file");
  const folder = provider.get("directory")?.value;
  const single = provider.get("filename")?.value ?? [];
  const paths =
    folder === undefined ? [single].flat() : ((await listFolder(mounts, folder)) ?? [folder]);
  const dynamic = new Map<string, Setting>();
  for (const path of paths) {
    for (const [name, setting] of await read(path)) dynamic.set(name, setting);
  }
  for (const [pattern, remark, text] of ADVICE) {
    const [, setting] = [...settings, ...dynamic].find(([name]) => pattern.test(name)) ?? [];
    if (setting) remarks.push(remark(setting, text));
  }
  return { service, settings, dynamic, mounts, remarks, closedBy };
}

async function findDefaultFile(mounts: Proxy["mounts"]): Promise<string | undefined> {
  const mounted = await listFolder(mounts, "/etc/traefik");
  return DEFAULT_FILES.find((path) => mounted?.includes(path) === true || mounts.has(path));
}

/** Reads `--name=value`, `--name value` and `--name`, also within the script of a shell. */
function flagsOf({ entrypoint, command }: Service, place: Setting["place"]): Settings {
  const line = [...(entrypoint ?? []), ...(command ?? [])].join(" ").replace(/\\\n/g, " ");
  return new Map(
    line
      .split(/(?:^|\s)--?(?=[a-z])/i)
      .slice(1)
      .map((flag) => {
        const [, name = "", value = ""] = /^([^=\s]*)[=\s]?(.*)/s.exec(flag) ?? [];
        return [
          name.toLowerCase(),
          { name: `--${name}`, value: value.trim() || "true", place },
        ] as const;
      })
      // With a value that is no file, `-c` is that of a shell.
      .filter(([name, { value }]) => name !== "c" || /^\S+\.(?:toml|ya?ml)$/.test(value)),
  );
}

function variablesOf({ environment = {} }: Service, place: Setting["place"]): Settings {
  return new Map(
    Object.entries(environment)
      .filter(([name]) => name.startsWith("TRAEFIK_"))
      .map(([name, value]) => [
        name.slice("TRAEFIK_".length).replaceAll("_", ".").toLowerCase(),
        { name, value: value ?? "", place },
      ]),
  );
}

// Reads the configuration of a project's Traefik. What cannot be seen closes all routes.
import { posix } from "node:path";
import type { Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import type { Container } from "./find-proxy.ts";
import { type Review, review, reviewDynamic, STATIC } from "./options.ts";
import { readFlags, type Word } from "./proxy-command.ts";
import {
  hasFile,
  listFolder,
  type Mounts,
  mountsOf,
  parseSettings,
  readText,
  sourceOf,
} from "./proxy-files.ts";
import {
  below,
  firstOf,
  isEnabled,
  isTrue,
  itemsOf,
  note,
  type Setting,
  type Settings,
  todo,
} from "./settings.ts";
import { staticFromVersion1 } from "./version-1.ts";

/** The Traefik service of a project. If `closedBy` has reasons, no route may be open. */
export interface Proxy extends Review {
  readonly key: string;
  readonly service: Service;
  /** What Traefik calls the static configuration: entry points and providers. */
  readonly settings: Settings;
  /** The routers, middlewares and TLS options of the file provider. */
  readonly dynamic: Settings;
  /** Those that read labels. Like `isVersion1`, it is undefined without `settings`. */
  readonly providers: readonly ("docker" | "swarm")[] | undefined;
  readonly isVersion1: boolean | undefined;
  readonly mounts: Mounts;
}

/** The state of {@link readProxy}. */
interface Reading extends Container, Review {
  readonly project: Project;
  readonly mounts: Mounts;
  readonly place: Setting["place"];
  /** The working directory. */
  readonly folder: string;
}

/** The images that are known to contain no configuration, also at a mirror. */
const OFFICIAL_IMAGE = /(?:^|(?:^|\/)(?:library|traefik)\/)traefik(?:[:@]|$)|^scratch$/;

/** In files and variables, Traefik 2 and 3 ignore all that starts otherwise. */
const STATIC_ROOT =
  /^(?:global|(?:tcp)?serverstransport|entrypoints|providers|api|metrics|ping|(?:access)?log|tracing|hostresolver|certificatesresolvers|experimental|core|spiffe|ocsp)(?:\.|$)/;
const DYNAMIC_ROOT = /^(?:http|tcp|udp|tls)(?:\.|$)/;

/** The settings whose values decide who gets which requests. */
const DECISIVE =
  /\.(?:middlewares|options|constraints|exposedbydefault|directory|filename|address)$/;

/** Reads the configuration of a Traefik service. */
export async function readProxy(project: Project, container: Container): Promise<Proxy> {
  const { key, service, image } = container;
  const reading: Reading = {
    ...container,
    project,
    mounts: mountsOf(project, service, image.files),
    place: project.locate(["services", key]),
    folder: service.working_dir ?? image.folder,
    remarks: [],
    closedBy: [],
  };
  const { mounts, remarks, closedBy } = reading;
  const about = { name: `services.${key}`, place: reading.place };
  if (image.unread !== undefined) closedBy.push(todo(about, image.unread));
  else if (!OFFICIAL_IMAGE.test(image.base)) {
    remarks.push(note(about, `a configuration file inside the image ${image.base} is not read`));
  }

  const { settings, isVersion1 } = await readStatic(reading);
  const dynamic = await readDynamic(reading, below(settings, "providers.file"));
  for (const found of [review(STATIC, settings), reviewDynamic(dynamic)]) {
    remarks.push(...found.remarks);
    closedBy.push(...found.closedBy);
  }
  for (const [name, setting] of settings) {
    const unset = setting.references?.find(({ value }) => value === undefined);
    if (unset && DECISIVE.test(name)) closedBy.push(todo(setting, `${unset.written} has no value`));
  }
  const isOn = (name: string): boolean => isEnabled(below(settings, `providers.${name}`));
  const docker = isTrue(settings.get("providers.docker.swarmmode")) ? "swarm" : "docker";
  const providers: Proxy["providers"] = [
    ...(isOn("docker") ? ([docker] as const) : []),
    ...(isOn("swarm") ? (["swarm"] as const) : []),
  ];
  if (providers.length === 0 && closedBy.length === 0) {
    closedBy.push(todo(about, "the project shows no configuration in which Traefik reads labels"));
  }
  const known = providers.length > 0 ? { providers, isVersion1 } : undefined;
  return {
    key,
    service,
    settings,
    dynamic,
    providers: known?.providers,
    isVersion1: known?.isVersion1,
    mounts,
    remarks,
    closedBy,
  };
}

/** Traefik uses only the first that exists: a file, flags, or variables. Traefik 1 merges them. */
async function readStatic(reading: Reading): Promise<{ settings: Settings; isVersion1: boolean }> {
  const { key, mounts, place, remarks, closedBy } = reading;
  const command = commandOf(reading);
  const flags = readFlags(command);
  // The script of the official image counts as Traefik, unless the project has replaced it.
  const runsScript =
    mounts.has("/entrypoint.sh") && !/(?:^|\/)traefik$/.test(reading.service.entrypoint?.[0] ?? "");
  if (flags === undefined || runsScript) {
    const text = "its command may configure Traefik in ways that cannot be read. Use plain flags";
    closedBy.push(todo({ name: `services.${key}`, place }, text));
  }
  const inline = new Map([...(flags ?? [])].filter(([name]) => name !== "configfile"));
  const variables = variablesOf(reading);
  const path = flags?.get("configfile")?.value ?? (await findDefaultFile(reading));
  const file = path === undefined ? undefined : await readFile(reading, path, false);
  if ([inline, file].some((each) => each && below(each, "docker").size > 0)) {
    return {
      settings: staticFromVersion1(new Map([...(file ?? []), ...inline])),
      isVersion1: true,
    };
  }
  const [used = new Map<string, Setting>(), ...unused] = [
    ...(file ? [file] : []),
    ...[inline, variables].filter(({ size }) => size > 0),
  ];
  for (const each of unused) {
    const text = `Traefik ignores this and the like, as it has ${path ?? "flags"}`;
    remarks.push(note(firstOf(each), text));
  }
  if (used !== file) return { settings: used, isVersion1: false };
  const stray = [...file].find(([name]) => !STATIC_ROOT.test(name));
  if (stray) remarks.push(note(stray[1], "Traefik does not read this as static configuration"));
  return { settings: withRoot(STATIC_ROOT, file), isVersion1: false };
}

async function findDefaultFile(reading: Reading): Promise<string | undefined> {
  const { mounts, folder, place, closedBy } = reading;
  const environment = environmentOf(reading);
  const folders = [
    "/etc/traefik",
    environment.get("XDG_CONFIG_HOME") ?? "/",
    `${environment.get("HOME") ?? "/root"}/.config`,
    folder,
  ];
  for (const each of folders) {
    const paths = ["toml", "yaml", "yml"].map((end) => posix.join(each, `traefik.${end}`));
    const found = await Promise.all(paths.map((path) => hasFile(mounts, path)));
    if (found.includes(true)) return paths[found.indexOf(true)];
    if (found.includes(undefined)) {
      const name = found.every((has) => has === undefined) ? each : paths[found.indexOf(undefined)];
      const text =
        "not in the project, and Traefik prefers a configuration file there to its flags";
      closedBy.push(todo({ name: name ?? each, place }, text));
      break;
    }
  }
  return undefined;
}

/** Of two objects with the same name, Traefik keeps that of the first file. */
async function readDynamic(reading: Reading, provider: Settings): Promise<Settings> {
  const folder = provider.get("directory")?.value;
  const paths = folder
    ? ((await listFolder(reading.mounts, posix.resolve(reading.folder, folder))) ?? [folder])
    : itemsOf(provider.get("filename"));
  const dynamic = new Map<string, Setting>();
  const objectOf = (name: string): string => name.split(".", 3).join(".");
  for (const path of paths) {
    const defined = new Set([...dynamic.keys()].map(objectOf));
    for (const [name, setting] of withRoot(DYNAMIC_ROOT, await readFile(reading, path, true))) {
      if (!defined.has(objectOf(name))) dynamic.set(name, setting);
      else reading.remarks.push(note(setting, "Traefik uses the definition in an earlier file"));
    }
  }
  return dynamic;
}

async function readFile(reading: Reading, path: string, isDynamic: boolean): Promise<Settings> {
  const { mounts, folder, place, remarks, closedBy } = reading;
  const source = sourceOf(mounts, posix.resolve(folder, path));
  const text = await readText(source);
  const about = { name: path, place };
  if (text === undefined) {
    closedBy.push(todo(about, "not found in the project, and it may protect any router"));
  } else if (isDynamic && /^[^#\n]*\{\{/m.test(text)) {
    // A middleware of such a file closes the routes that name it.
    if (/routers|client(?:auth|ca)/i.test(text)) {
      closedBy.push(todo(about, "a template cannot be read, and this may protect any router"));
    } else remarks.push(todo(about, "a template cannot be read. This one names no router"));
  } else {
    const settings = await parseSettings(text, path, source?.file ?? path);
    if (settings) return settings;
    closedBy.push(todo(about, "not valid YAML or TOML, and it may protect any router"));
  }
  return new Map();
}

function withRoot(root: RegExp, settings: Settings): Settings {
  return new Map([...settings].filter(([name]) => root.test(name)));
}

function commandOf({ project, key, service, image }: Reading): Word[] {
  const inherited = { ...image, command: service.entrypoint ? [] : image.command };
  return (["entrypoint", "command"] as const).flatMap((part) =>
    (service[part] ?? inherited[part] ?? []).map((value, index) => {
      const path = ["services", key, part, index];
      // A command in one string has the references of all its words.
      const isOwn = project.referencesAt?.(path.slice(0, -1)).length === 0 || /[=,]$/.test(value);
      const references = isOwn ? project.referencesAt?.(path) : [];
      return { value, place: project.locate(path), references };
    }),
  );
}

function environmentOf({ service, image }: Reading): Map<string, string | null> {
  return new Map([...image.environment, ...Object.entries(service.environment ?? {})]);
}

function variablesOf(reading: Reading): Settings {
  const { project, key, place } = reading;
  const variables = [...environmentOf(reading)]
    .filter(([name]) => name.startsWith("TRAEFIK_"))
    .map(([name, value]): [string, Setting] => [
      name.slice("TRAEFIK_".length).replaceAll("_", ".").toLowerCase(),
      {
        name,
        value: value ?? "",
        place,
        references:
          value === null
            ? [{ written: name, value: undefined, start: 0 }]
            : project.referencesAt?.(["services", key, "environment", name]),
      },
    ]);
  return withRoot(STATIC_ROOT, new Map(variables));
}

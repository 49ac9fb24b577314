// Rewrites a project so that it can run on this machine. Only the keys that this file names are
// kept.
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, posix, relative } from "node:path";
import type { FileObject, Mount, Named, Project, Service } from "@waggle/compose";
import { PROBE_PORT, STAND_IN } from "./sides.ts";

/**
 * They give a container no privilege, no device, no program and no address outside of its project.
 */
const KEPT_KEYS: readonly (keyof Service)[] = [
  ...(["cap_drop", "configs", "container_name", "cpus", "depends_on", "expose"] as const),
  ...(["hostname", "init", "labels", "links", "mem_limit", "mem_reservation"] as const),
  ...(["network_mode", "networks", "pids_limit", "read_only", "restart"] as const),
  ...(["scale", "secrets", "shm_size", "stdin_open", "stop_grace_period"] as const),
  ...(["stop_signal", "tmpfs", "tty", "volumes_from", "working_dir"] as const),
];

/**
 * A guess for a path that does not exist, such as `nginx.conf`, `docker.sock` or `/etc/localtime`.
 */
const FILE_NAME = /(?:[^/.]\.(?!d$)\w+|\/\.env|file|localtime|timezone)$/;

/** Stands for `${HOST_FOLDER}` until the dollar signs are doubled. */
const HOST_FOLDER = "/<host folder>";

/**
 * Creates the files that the project names below `original`. Missing folders are left to the
 * programs.
 */
export async function createMissingFiles({ model }: Project, original: string): Promise<void> {
  const objects = [...Object.values(model.secrets ?? {}), ...Object.values(model.configs ?? {})];
  const mounted = bindsOf(model.services).filter((source) => FILE_NAME.test(source));
  for (const path of [...objects.flatMap(({ file }) => file ?? []), ...mounted]) {
    if (!path.startsWith(`${original}/`) || existsSync(path)) continue;
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, "stand-in\n");
  }
}

/**
 * The text of the new Compose file, for the parent of `original`, and a script that creates its
 * files of the host.
 */
export function withStandIn(
  { model }: Project,
  original: string,
): { readonly model: string; readonly script: string } {
  const move = (path: string): string =>
    path.startsWith(`${original}/`)
      ? `./${relative(dirname(original), path)}`
      : HOST_FOLDER + posix.resolve("/", path);
  const fileOf = ({ file = "", content }: FileObject): object => {
    if (file.startsWith(`${original}/`)) return { file: move(file) };
    return content === undefined ? { file: `${HOST_FOLDER}/stand-in.txt` } : { content };
  };
  const awaited = Object.values(model.services)
    .flatMap(({ depends_on: dependencies = {} }) => Object.entries(dependencies))
    .flatMap(([key, { condition }]) => (condition === "service_healthy" ? key : []));
  const rewritten = {
    services: map(model.services, (service, key) => ({
      ...serviceOf(service),
      healthcheck: healthcheckOf(service, key, awaited.includes(key)),
      volumes: service.volumes?.map((mount) => mountOf(mount, move)),
    })),
    networks: map(model.networks, ({ internal, ipam }) => ({ internal, ipam })),
    volumes: map(model.volumes, () => ({})),
    secrets: map(model.secrets, fileOf),
    configs: map(model.configs, fileOf),
  };
  const files = ["/stand-in.txt", ...bindsOf(model.services)]
    .map(move)
    .filter((path) => path.startsWith(HOST_FOLDER) && FILE_NAME.test(path))
    .map((path) => `"$HOST_FOLDER"'${path.slice(HOST_FOLDER.length).replaceAll("'", "'\\''")}'`);
  return {
    model: JSON.stringify(rewritten, undefined, 2)
      .replaceAll("$", () => "$$")
      .replaceAll(HOST_FOLDER, () => "${HOST_FOLDER}"),
    script: files.map((path) => `echo stand-in | install -D -m 644 /dev/stdin ${path}\n`).join(""),
  };
}

function serviceOf(service: Service): object {
  const { user, environment = {}, deploy, logging } = service;
  return {
    ...Object.fromEntries(KEPT_KEYS.map((key) => [key, service[key]])),
    image: STAND_IN,
    // The registry of the hosts has port 5000.
    ports: service.ports?.map((port) =>
      port.published === "5000" ? { ...port, published: "15000" } : port,
    ),
    // Compose does not restart such a service, so all later facts would differ.
    ...(service.restart === undefined && { "x-crash": false }),
    // The stand-in has no names of users.
    user: user && (/^\d+(?::\d+)?$/.test(user) ? user : "1000"),
    environment: Object.fromEntries(
      Object.entries(environment).filter(([name]) => !/^(?:PATH|LD_.*|PROBE_.*)$/.test(name)),
    ),
    deploy: deploy && { ...deploy, placement: undefined },
    logging: ["json-file", "local", "none"].includes(logging?.driver ?? "") ? logging : undefined,
  };
}

/** The check connects to the service's own name, as many real ones do. */
function healthcheckOf(service: Service, key: string, isAwaited: boolean): object | undefined {
  if (service.healthcheck === undefined && !isAwaited) return undefined;
  const host = service.network_mode === undefined ? key : "127.0.0.1";
  return { test: ["CMD", "nc", host, String(PROBE_PORT)], interval: "3s", retries: 10 };
}

function mountOf(
  { type, source, target, read_only: isReadOnly, volume, tmpfs }: Mount,
  move: (path: string) => string,
): object {
  if (type === "image") return { type: "volume", target };
  const moved = type === "bind" ? move(source ?? "") : source;
  return { type, source: moved, target, read_only: isReadOnly, volume, tmpfs };
}

function bindsOf(services: Named<Service>): string[] {
  return Object.values(services)
    .flatMap(({ volumes = [] }) => volumes)
    .flatMap(({ type, source = "" }) => (type === "bind" ? source : []));
}

function map<T>(values: Named<T> | undefined, change: (value: T, key: string) => object): object {
  const entries = Object.entries(values ?? {});
  return Object.fromEntries(entries.map(([key, value]) => [key, change(value, key)]));
}

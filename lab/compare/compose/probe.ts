// Asks containers what they see, reach and keep, and visits their published ports.
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import type { Host } from "@waggle/test-hosts";
import type { Copy } from "./copy.ts";
import { type Inspected, type Labels, read } from "./engines.ts";
import { type Model, type Phase, portsOf } from "./project.ts";
import { PROBE_PORT } from "./sides.ts";

const SCRIPT = readFileSync(new URL("probe.sh", import.meta.url), "utf8");
const OWN_LABEL = /^(com\.docker\.|waggle\.)/;
/** For a container that the changed project does not have. */
const NO_SERVICE: Model["services"][string] = { command: null, entrypoint: null };

/** The newest container of a replica. */
export interface Replica extends Inspected {
  /** `web`, and `web#2` for the second replica. */
  readonly key: string;
  readonly service: string;
  readonly host: Host;
}

type Settings = Readonly<Record<string, unknown>> & { readonly Labels?: Labels | null };

/** A project at one moment. */
export interface Scene {
  readonly copy: Copy;
  readonly model: Model;
  readonly phase: Phase;
  readonly replicas: readonly Replica[];
}

/** The facts about one container, by their paths. */
export async function probe(scene: Scene, replica: Replica): Promise<Record<string, unknown>> {
  const { Id, State, Config, HostConfig, host } = replica;
  if (State.Status !== "running") {
    const output = await host.docker(["logs", "--tail=1", Id]);
    return { state: `${State.Status} ${State.ExitCode}`, output: output.trim() };
  }
  const settings = Object.entries(settingsOf(scene, replica)).map(
    ([name, value]) => `${name}='${value.replaceAll("'", "'\\''")}'\n`,
  );
  const output = await host.docker(["exec", Id, "/bin/sh", "-c", settings.join("") + SCRIPT], {
    timeoutMs: 120_000,
  });
  const lines: Record<string, string[]> = {};
  for (const [, key = "", value = ""] of output.matchAll(/^([^\t\n]+)\t(.*)$/gm)) {
    (lines[key] ??= []).push(value.replace(/^=/, ""));
  }
  const facts = Object.entries(lines).map(
    ([key, all]) => [key, key.startsWith("reaches.") ? bestOf(all) : all.join(" | ")] as const,
  );
  return {
    ...Object.fromEntries(facts),
    state: State.Health?.Status ?? "running",
    labels: usersLabels(Config.Labels),
    logging: HostConfig.LogConfig,
    healthcheck: Config.Healthcheck,
    input: Config.OpenStdin,
    ports: await visit(scene, replica),
  };
}

/** The settings of the project's networks and volumes. */
export async function probeObjects({ copy: { side }, model }: Scene): Promise<object> {
  const facts: Record<string, unknown> = {};
  for (const [key, { name }] of Object.entries(model.networks ?? {})) {
    const { Labels, Internal, Attachable, EnableIPv6 } =
      (await read<Settings>(side.socketPath, `/networks/${name}`)) ?? {};
    facts[`networks.${key}`] = { Labels: usersLabels(Labels), Internal, Attachable, EnableIPv6 };
  }
  for (const [key, { name }] of Object.entries(model.volumes ?? {})) {
    const copies = side.hosts.map((host) => read<Settings>(host.engineSocket, `/volumes/${name}`));
    facts[`volumes.${key}`] = (await Promise.all(copies))
      .filter((volume) => volume !== undefined)
      .map(({ Labels, Driver, Options }) => ({ Labels: usersLabels(Labels), Driver, Options }));
  }
  return facts;
}

function usersLabels(labels?: Labels | null): Labels {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([name]) => !OWN_LABEL.test(name)));
}

/** A peer counts as reached if one of its addresses answers. */
function bestOf(answers: readonly string[]): string {
  return answers.find((answer) => answer !== "no") ?? "no";
}

function settingsOf(scene: Scene, replica: Replica): Record<string, string> {
  const { copy, model, phase } = scene;
  const service = model.services[replica.service] ?? NO_SERVICE;
  const mounts = service.volumes ?? [];
  const foreign = mounts.filter(({ type, source = "" }) => type === "bind" && !copy.owns(source));
  const folders = new Set([
    "/",
    ...mounts.map(({ target = "" }) => target),
    ...(service.tmpfs ?? []).map((text) => text.replace(/:.*/, "")),
    // Also the volumes of the image.
    ...replica.Mounts.filter(({ Type }) => Type === "volume").map((one) => one.Destination),
  ]);
  const files = [
    ...(service.secrets ?? []).map((one) =>
      posix.resolve("/run/secrets", one.target ?? one.source ?? ""),
    ),
    ...(service.configs ?? []).map((one) => posix.resolve("/", one.target ?? one.source ?? "")),
  ];
  const writable = [...folders].filter((path) => !foreign.some(({ target }) => target === path));
  const own: unknown = service["x-probe"];
  return {
    phase,
    service: replica.service,
    places: [...folders, ...files].join("\n"),
    writable: writable.join("\n"),
    names: targetsOf(scene).join(" "),
    // `docker-compose config` doubles each dollar sign.
    own: typeof own === "string" ? own.replaceAll("$$", "$") : "",
  };
}

/** Every container tries all names and addresses of the project, so that isolation shows too. */
function targetsOf({ copy, model, replicas }: Scene): string[] {
  const services = Object.entries(model.services);
  const names = services.flatMap(([key, service]) => [
    ...[key, service.container_name, service.hostname],
    ...Object.values(service.networks ?? {}).flatMap((one) => one?.aliases ?? []),
    ...(service.links ?? []).map((link) => link.split(":")[1]),
  ]);
  const addresses = replicas
    .filter(({ key, service, State }) => key === service && State.Status === "running")
    .flatMap(({ key, NetworkSettings: { Networks } }) =>
      Object.values(Networks)
        .filter(({ IPAddress }) => IPAddress !== "")
        .map(({ IPAddress }) => `address.${key}=${IPAddress}:${PROBE_PORT}`),
    );
  return [
    ...[...new Set(names)].flatMap((name) => (name ? `name.${name}=${name}:${PROBE_PORT}` : [])),
    ...services.flatMap(([key, service]) =>
      portsOf(service).map(([port]) => `port.${key}:${port}=${key}:${port}`),
    ),
    ...addresses,
    `outside=${copy.side.visitor.address}:${PROBE_PORT}`,
  ];
}

/**
 * Connects to the published ports on the container's host: from another host, and from that host
 * itself.
 */
async function visit({ copy, model }: Scene, { service, host }: Replica): Promise<object> {
  const call = (from: Host, address: string, port: number): Promise<string> =>
    from.run(["busybox", "timeout", "4", "busybox", "nc", address, String(port)]).then(
      (answer) => answer.trim() || "no",
      () => "no",
    );
  const ports = portsOf(model.services[service] ?? NO_SERVICE).filter(
    ([, published]) => published > 0,
  );
  const answers = ports.map(async ([, port]) => {
    const outside = await call(copy.side.visitor, host.address, port);
    return [port, { outside, loopback: await call(host, "127.0.0.1", port) }] as const;
  });
  return Object.fromEntries(await Promise.all(answers));
}

import type { Address } from "@waggle/relay";
import type { NetworkService, TargetPort, Task } from "@waggle/swarm-state";
import { LOOPBACK } from "../../base/addresses.ts";
import { SERVICE_ADDRESSES_MAX } from "../limits.ts";

type Services = ReadonlyMap<string, Pick<NetworkService, "id" | "targetPorts">>;
/** Returns the address at which the task reaches a port of a service. The name is in lower case. */
export type ServiceLocator = (name: string, port: number) => Address;
type Variable = readonly [name: string, value: string];

/** The distinct numbers of ports, in the same order. */
export function numbersOf(ports: readonly TargetPort[] = []): readonly number[] {
  return [...new Set(ports.map(({ port }) => port))];
}

/**
 * `PORT` and `PORT_<target>`. Those of the spec are replaced only if the task must use other
 * numbers. Such a task also gets `HOST`, so that it need not listen on all addresses of its
 * machine.
 */
export function portVariables(task: Task, localPortOf: (port: number) => number): string[] {
  const own = variablesOf(task);
  const [main, ...others] = numbersOf(task.targetPorts);
  if (main === undefined) return [];
  const ports: Variable[] = [
    ["PORT", String(localPortOf(main))],
    ...[main, ...others].map((port) => [`PORT_${port}`, String(localPortOf(port))] as const),
  ];
  const host: Variable[] = own.has("HOST") ? [] : [["HOST", LOOPBACK]];
  const isRelayed = task.relayNetworkIds !== undefined;
  return (isRelayed ? [...ports, ...host] : ports.filter(([name]) => !own.has(name))).map(format);
}

/**
 * The variables with which a process finds other services.
 *
 * - Variables of the spec that name a service and its port get the address of `locate`. See
 *   {@link translate}.
 * - Each other service with ports gets `NAME_HOST`, `NAME_PORT`, `NAME_ADDRESS`, and
 *   `NAME_PORT_<target>` for further ports, unless the spec sets one of the first three.
 *
 * @param services - The services of the task's networks, by name in lower case.
 */
export function serviceVariables(task: Task, services: Services, locate: ServiceLocator): string[] {
  const own = variablesOf(task);
  const translated = [...own.keys()].flatMap((name) => translate(name, { own, services, locate }));
  const added = new Map<string, string>();
  let remaining = SERVICE_ADDRESSES_MAX;
  for (const [name, { id, targetPorts }] of [...services].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const prefix = prefixOf(name);
    const isSet = ["HOST", "PORT", "ADDRESS"].some((end) => own.has(`${prefix}_${end}`));
    if (id === task.serviceId || isSet || added.has(`${prefix}_HOST`)) continue;
    for (const [index, target] of numbersOf(targetPorts).slice(0, remaining).entries()) {
      remaining -= 1;
      const { host, port } = locate(name, target);
      if (index === 0) {
        added.set(`${prefix}_HOST`, host).set(`${prefix}_PORT`, String(port));
        added.set(`${prefix}_ADDRESS`, `${host}:${port}`);
      }
      added.set(`${prefix}_PORT_${target}`, String(port));
    }
  }
  return [
    ...[...added].filter(([name]) => !own.has(name)),
    ...translated.filter(([name, value]) => own.get(name) !== value),
  ].map(format);
}

const NAMING_VARIABLE = /^(.+)_(ADDRESS|HOST|URL)$/;
/** An optional scheme and user, a host, an optional port, and the rest of a URL. */
const LOCATION = /^((?:[a-z][\w+.:-]*\/\/(?:[^/@]*@)?)?)([\w.-]+)(?::(\d{1,5}))?((?:[/?#].*)?)$/is;

/**
 * Translates `X_ADDRESS=web:3000`, `X_URL=http://web:3000/path`, and `X_HOST=web` with
 * `X_PORT=3000`. `web` counts as a service if one has this name now, or if `X` is `WEB`. In the
 * second case the service may be created later.
 */
function translate(
  variable: string,
  context: {
    readonly own: ReadonlyMap<string, string>;
    readonly services: Services;
    readonly locate: ServiceLocator;
  },
): readonly Variable[] {
  const { own, services, locate } = context;
  const [, prefix, end] = NAMING_VARIABLE.exec(variable) ?? [];
  const [, start = "", written, digits, rest = ""] = LOCATION.exec(own.get(variable) ?? "") ?? [];
  if (prefix === undefined || written === undefined) return [];
  const name = written.toLowerCase();
  const service = services.get(name);
  if (service === undefined && (prefixOf(name) !== prefix || name.includes("."))) return [];
  const isOnlyHost = end === "HOST" && start + rest === "" && digits === undefined;
  const target = isOnlyHost
    ? Number(own.get(`${prefix}_PORT`) ?? service?.targetPorts?.[0]?.port)
    : Number(digits ?? (start.startsWith("http://") ? 80 : undefined));
  if (!Number.isInteger(target) || target < 1 || target > 65_535) return [];
  const { host, port } = locate(name, target);
  if (!isOnlyHost) return host === name ? [] : [[variable, `${start}${host}:${port}${rest}`]];
  return [
    [variable, host],
    [`${prefix}_PORT`, String(port)],
  ];
}

function format([name, value]: Variable): string {
  return `${name}=${value}`;
}

/** `my-web` becomes `MY_WEB`. */
function prefixOf(name: string): string {
  return name.toUpperCase().replaceAll(/[^A-Z0-9]/g, "_");
}

/**
 * The task's environment variables by name. An entry without a value unsets a variable, and counts
 * as empty.
 */
function variablesOf({ spec }: Task): ReadonlyMap<string, string> {
  return new Map(
    spec.container.env.map((entry) => {
      const [name = "", ...value] = entry.split("=");
      return [name, value.join("=")];
    }),
  );
}

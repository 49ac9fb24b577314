import type { ComposeModel, Network } from "@waggle/compose";

/** What happens to a project, in this order. */
export const PHASES = ["start", "crash", "change", "removal"] as const;
export type Phase = (typeof PHASES)[number];

/**
 * A project to compare. Each side works in its own copy of the folder. All its images must be
 * `${STAND_IN}`, or be built from that. It may write to its own folder, and to `${HOST_FOLDER}`,
 * which exists on the hosts. The folder can also have:
 *
 * - `prepare.sh`, which runs first. Its `docker` talks to the Engine or to the manager, and `$SIDE`
 *   is `Compose` or `Waggle`. With exit code 77, it skips the project.
 * - `change.yaml`, an override file for the phase `change`. Without it, each service gets a new
 *   variable.
 *
 * The file can name phases to leave out in `x-without`. A service can have `x-probe`, a shell
 * command whose output is compared, `x-crash: false`, and `x-await: healthy` if it is unhealthy for
 * a while.
 */
export interface Project {
  /** The name of the project on both sides, and the start of the paths of its facts. */
  readonly name: string;
  readonly folder: string;
  /** Default: `compose.yaml`. */
  readonly files?: readonly string[];
  /** Variables of the commands. */
  readonly env?: Readonly<Record<string, string>>;
  /** The phases to leave out. */
  readonly without?: readonly ("crash" | "change")[];
}

/**
 * The project as `docker-compose config` prints it. Waggle's own reader takes no part in what the
 * probe asks.
 */
export type Model = Pick<ComposeModel, "services" | "networks" | "volumes"> & {
  readonly "x-without"?: Project["without"];
};

/** The TCP ports of a service, in the container and on the host. */
export function portsOf({ ports = [] }: Model["services"][string]): [number, number][] {
  return ports
    .filter(({ protocol = "tcp" }) => protocol === "tcp")
    .map(({ target = 0, published = "0" }) => [target, parseInt(published)]);
}

/** What only one project at a time can have on an Engine. */
export function claimsOf({ services, networks = {}, volumes = {} }: Model): string[] {
  const all = Object.values(services);
  return [
    ...all.flatMap(({ ports = [] }) => ports.map(({ published }) => published?.split("-")[0])),
    ...all.flatMap((one) => [one.container_name, one.network_mode === "host" ? "host" : undefined]),
    ...[...Object.values(networks), ...Object.values(volumes)].map(({ name }) => name),
    ...Object.values(networks).flatMap(({ ipam }: Partial<Network>) =>
      ipam?.config?.map(({ subnet }) => subnet),
    ),
  ].filter((claim) => claim !== undefined);
}

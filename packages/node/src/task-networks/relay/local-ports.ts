import { oneAtATime } from "@waggle/swarm-state/internal";
import * as z from "zod";
import { codeOf, messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { Disk, Platform, PortClaims } from "../../base/platform.ts";

/** A port of a service, as the tasks of some networks name it. The service need not exist. */
export interface Destination {
  readonly networkIds: readonly string[];
  /** In lower case. */
  readonly name: string;
  readonly port: number;
}

/** A local port that leads to a service. Tasks with the same networks share it. */
export interface ServiceLink extends Destination {
  readonly localPort: number;
}

/** The local ports of one task. */
export interface PortReservation {
  /** The ports on which it listens. */
  readonly ports: readonly { readonly targetPort: number; readonly localPort: number }[];
  readonly links: readonly ServiceLink[];
}

type PortsPlatform = Pick<Platform, "disk" | "hostNetwork">;

const port = z.number().int().min(1).max(65_535);
const fileSchema = z.record(
  z.string(),
  z.object({
    ports: z.array(z.object({ targetPort: port, localPort: port })),
    links: z.array(
      z.object({ networkIds: z.array(z.string()), name: z.string(), port, localPort: port }),
    ),
  }),
);

export function keyOf({ networkIds, name, port }: Destination): string {
  return `${networkIds.join()}/${name}/${port}`;
}

/** Reads the ports that an earlier process has reserved. A damaged file counts as empty. */
export async function openLocalPorts(
  platform: PortsPlatform,
  file: string,
  logger: Logger,
): Promise<LocalPorts> {
  try {
    const stored = fileSchema.parse(JSON.parse(await platform.disk.read(file)));
    return new LocalPorts(platform, file, stored);
  } catch (error) {
    if (codeOf(error) !== "ENOENT") {
      logger.warn(
        "the ports of running tasks are unknown, so these get no traffic: replace them with docker service update --force",
        { file, error: messageOf(error) },
      );
    }
    return new LocalPorts(platform, file, {});
  }
}

/**
 * The local ports of this node's tasks. They are persisted, because tasks keep them when the node
 * restarts.
 */
export class LocalPorts {
  readonly #file: string;
  readonly #ofTask = new Map<string, PortReservation>();
  /** By `keyOf`. */
  readonly #links = new Map<string, ServiceLink>();
  /** The number of tasks that use each port. */
  readonly #referenceCounts = new Map<number, number>();
  readonly #claims: PortClaims;
  readonly #disk: Disk;
  readonly #serializeAllocation = oneAtATime();
  readonly #serializeWrite = oneAtATime();
  #nextWrite: Promise<void> | undefined;

  constructor(
    { disk, hostNetwork }: PortsPlatform,
    file: string,
    stored: Readonly<Record<string, PortReservation>>,
  ) {
    this.#disk = disk;
    this.#claims = hostNetwork.claimPorts();
    this.#file = file;
    for (const [taskId, reservation] of Object.entries(stored)) this.#add(taskId, reservation);
  }

  get taskIds(): readonly string[] {
    return [...this.#ofTask.keys()];
  }

  get links(): readonly ServiceLink[] {
    return [...this.#links.values()];
  }

  portOf(taskId: string, targetPort: number): number | undefined {
    return this.#ofTask.get(taskId)?.ports.find((each) => each.targetPort === targetPort)
      ?.localPort;
  }

  /** Resolves when the ports are on disk. A task keeps the ports that it already has. */
  async reserve(
    taskId: string,
    targetPorts: readonly number[],
    destinations: readonly Destination[],
  ): Promise<PortReservation> {
    const chosen = await this.#serializeAllocation(() =>
      this.#choose(taskId, targetPorts, destinations),
    );
    await this.#write();
    return chosen;
  }

  /**
   * Releases a task's ports. Returns whether the task had ports. The file keeps them until its next
   * write, which does no harm.
   */
  release(taskId: string): boolean {
    const reservation = this.#ofTask.get(taskId);
    if (reservation === undefined) return false;
    this.#ofTask.delete(taskId);
    this.#drop(reservation);
    return true;
  }

  /** Releases the port claims. The file keeps the reservations for the next process. */
  close(): void {
    this.#claims.close();
  }

  async #choose(
    taskId: string,
    targetPorts: readonly number[],
    destinations: readonly Destination[],
  ): Promise<PortReservation> {
    const ports = [];
    const links = [];
    try {
      for (const targetPort of targetPorts) {
        const known = this.portOf(taskId, targetPort);
        ports.push({ targetPort, localPort: known ?? (await this.#claims.claimFree()) });
      }
      for (const destination of destinations) {
        const known = this.#links.get(keyOf(destination))?.localPort;
        links.push({ ...destination, localPort: known ?? (await this.#claims.claimFree()) });
      }
    } catch (error) {
      for (const { localPort } of [...ports, ...links]) {
        if (!this.#referenceCounts.has(localPort)) this.#claims.release(localPort);
      }
      throw error;
    }
    const before = this.#ofTask.get(taskId);
    const reservation = { ports, links };
    // In this order, ports that the task keeps stay claimed.
    this.#add(taskId, reservation);
    if (before !== undefined) this.#drop(before);
    return reservation;
  }

  #add(taskId: string, reservation: PortReservation): void {
    this.#ofTask.set(taskId, reservation);
    this.#count(reservation, 1);
    for (const link of reservation.links) this.#links.set(keyOf(link), link);
  }

  #drop(reservation: PortReservation): void {
    this.#count(reservation, -1);
    for (const link of reservation.links) {
      if (!this.#referenceCounts.has(link.localPort)) this.#links.delete(keyOf(link));
    }
  }

  #count({ ports, links }: PortReservation, change: 1 | -1): void {
    for (const { localPort } of [...ports, ...links]) {
      const referenceCounts = (this.#referenceCounts.get(localPort) ?? 0) + change;
      if (referenceCounts > 0) {
        this.#referenceCounts.set(localPort, referenceCounts);
        this.#claims.keep(localPort);
      } else {
        this.#referenceCounts.delete(localPort);
        this.#claims.release(localPort);
      }
    }
  }

  /** Saves the reservations. Those made during a write are batched into the next one. */
  #write(): Promise<void> {
    this.#nextWrite ??= this.#serializeWrite(() => {
      this.#nextWrite = undefined;
      return this.#disk.replace(this.#file, JSON.stringify(Object.fromEntries(this.#ofTask)));
    });
    return this.#nextWrite;
  }
}

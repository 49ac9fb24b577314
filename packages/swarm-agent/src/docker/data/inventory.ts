import { createHash } from "node:crypto";
import type { NodeVolume, NodeVolumes } from "@waggle/swarm-state";
import {
  isReportedVolume,
  isVolumeName,
  NODE_VOLUMES_MAX,
  type PeriodicWork,
  runPeriodically,
  sleep,
  STACK_LABEL,
  storeIdOf,
} from "@waggle/swarm-state/internal";
import { textAt } from "../../base/json.ts";
import { jsonLines } from "../engine/connection.ts";
import { ignoreOutage } from "../engine/errors.ts";
import { type EngineVolume, listVolumes } from "../engine/volumes.ts";
import { STORED_VOLUMES_LABEL } from "../labels.ts";
import { FIRST_CONTACT_MS, RECONNECT_MS_MAX } from "../limits.ts";
import type { DockerDependencies } from "../dependencies.ts";

/** How often the volumes are listed without an event. */
const INVENTORY_INTERVAL_MS = 60_000;
/** Minimum interval between volume listings. Each change causes a write on the managers. */
const INVENTORY_PAUSE_MS = 250;

const COMPOSE_PROJECT_LABEL = "com.docker.compose.project";
const NAME_LENGTH_MAX = 255;

type Dependencies = Pick<DockerDependencies, "engine" | "clock" | "logger">;

/** The named volumes of the Engine. They are listed again when one is created or removed. */
export class VolumeInventory {
  readonly #deps: Dependencies;
  #volumes: NodeVolumes | undefined;
  #following: PeriodicWork | undefined;

  constructor(deps: Dependencies) {
    this.#deps = deps;
  }

  /** The last list. `undefined` until the Engine has responded once. */
  current(): NodeVolumes | undefined {
    return this.#volumes;
  }

  /**
   * Follows the Engine until `signal` is aborted. Resolves after the first attempt to list, or
   * after a few seconds.
   */
  async open(onChange: () => void, signal: AbortSignal): Promise<void> {
    const context = { ...this.#deps, signal };
    const tried = new AbortController();
    const onTried = (): void => tried.abort();
    // Events wake this up. An event can be lost, and a volume plugin sends none.
    const listing = runPeriodically(context, "list volumes", INVENTORY_INTERVAL_MS, async () => {
      try {
        if (await this.#read(signal)) onChange();
      } catch (error) {
        ignoreOutage(error);
      } finally {
        onTried();
        await sleep(context.clock, INVENTORY_PAUSE_MS, signal);
      }
    });
    const follow = (): Promise<void> => this.#follow(signal, listing.wake).finally(onTried);
    const fromNow = { ...context, immediate: true };
    this.#following = runPeriodically(fromNow, "follow volumes", RECONNECT_MS_MAX, follow);
    await sleep(context.clock, FIRST_CONTACT_MS, tried.signal);
  }

  /** Call it when the Engine may have returned. */
  retry(): void {
    this.#following?.wake();
  }

  /** Calls `list` when the stream of events is open, and after each change, until it ends. */
  async #follow(signal: AbortSignal, list: () => void): Promise<void> {
    const query = { filters: { type: ["volume"], event: ["create", "destroy"] } };
    try {
      const events = await this.#deps.engine.stream("GET", "/events", { query, signal });
      list();
      for await (const event of jsonLines(events)) {
        if (changesReport(textAt(event, "Actor", "ID"))) list();
      }
    } catch {
      // The watch of the containers reports an Engine that is unreachable.
    }
  }

  /** Lists the volumes. Resolves to whether they have changed. */
  async #read(signal: AbortSignal): Promise<boolean> {
    const { engine } = this.#deps;
    const listed = await listVolumes(engine, { signal });
    const stored = storedIn(listed);
    const all = listed
      .filter((volume) => isReportedVolume(volume.name))
      .filter((volume) => volume.name.length <= NAME_LENGTH_MAX)
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    const engineId = all.length > 0 && textAt(await engine.call("GET", "/info", { signal }), "ID");
    const volumes: NodeVolumes = {
      items: all.slice(0, NODE_VOLUMES_MAX).map((volume) => itemOf(volume, String(engineId))),
      ...(all.length > NODE_VOLUMES_MAX && { isPartial: true }),
      ...(stored.length > 0 && { stored }),
    };
    const before = JSON.stringify(this.#volumes);
    this.#volumes = volumes;
    return JSON.stringify(volumes) !== before;
  }
}

function changesReport(name: string): boolean {
  return isReportedVolume(name) || storeIdOf(name) !== undefined;
}

/** The volumes that have a standby copy here, according to the labels of the copy stores. */
function storedIn(volumes: readonly EngineVolume[]): NonNullable<NodeVolumes["stored"]> {
  const stored = volumes.flatMap((volume) => {
    const storeId = storeIdOf(volume.name);
    const names = (volume.labels.get(STORED_VOLUMES_LABEL) ?? "").split(",").filter(isVolumeName);
    return storeId === undefined ? [] : names.map((name) => ({ name, storeId }));
  });
  return stored.sort((a, b) => a.storeId.localeCompare(b.storeId)).slice(0, NODE_VOLUMES_MAX);
}

function itemOf(volume: EngineVolume, engineId: string): NodeVolume {
  const { labels } = volume;
  const stack = labels.get(STACK_LABEL) ?? labels.get(COMPOSE_PROJECT_LABEL);
  // Include the creation time, because cloned machines have the same Engine id.
  const origin = `${engineId} ${volume.createdAt}`;
  return {
    name: volume.name,
    identity: createHash("sha256").update(origin).digest("base64url").slice(0, 8),
    ...(stack !== undefined && { stack: stack.slice(0, NAME_LENGTH_MAX) }),
    ...(!volume.isLocal && { isMounted: true }),
  };
}

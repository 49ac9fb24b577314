// Finds the volumes that the next off-site backup could not save for lack of disk space.
import { TaskAccessError } from "@waggle/swarm-state";
import type {
  Change,
  CopySpace,
  Node,
  Offsite,
  SpaceShortage,
  View,
  Volume,
} from "@waggle/swarm-state";
import { pathOfPin, withDeadline } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { createGroupNamer } from "../../planner/volumes/consumers.ts";
import { consumersOf } from "../../planner/volumes/pins.ts";
import type { OpenVolumes } from "../../ports/volumes.ts";
import { offersVolumes } from "../../rules/offers-volumes.ts";
import { freshCopyOf } from "../../rules/fresh-copy.ts";
import { offsiteOf } from "../../rules/offsite.ts";
import { canServeCopy, temporaryCopyNodes } from "../../rules/temporary-copies.ts";
import { SizeCache } from "./size-cache.ts";

/** The leader checks the space this often, or less often if it has to ask many nodes. */
const SPACE_CHECK_MS = 30_000;
const SPACE_CHECK_MS_PER_NODE = 1_000;
const SPACE_QUERY_TIMEOUT_MS = 10_000;
/** A shortage ends when this multiple of the volumes' size fits, so that its alert cannot flap. */
const SHORTAGE_ENDS_AT = 1.05;
/** The most groups of volumes that the state records. */
const SHORTAGES_MAX = 20;

const KEY = "space";

/** Volumes that a backup copies together. */
interface Group {
  readonly home: Node;
  readonly volumes: Volume[];
}

/** `undefined` if the space is unknown now. */
type SpaceOf = (node: Node) => Promise<CopySpace | "keeps-no-copies" | undefined>;

/** Records the shortages in the state. It writes only when one begins or ends. */
export function createSpaceWatch(context: LeaderContext): LeaderReconciler | undefined {
  const { offsite, openVolumes } = context;
  return offsite && openVolumes && new SpaceWatch(context, openVolumes);
}

class SpaceWatch implements LeaderReconciler {
  readonly name = "offsite-space";
  readonly #context: LeaderContext;
  readonly #openVolumes: OpenVolumes;
  readonly #sizes: SizeCache;
  #checkAtMs: number;

  constructor(context: LeaderContext, openVolumes: OpenVolumes) {
    this.#context = context;
    this.#openVolumes = openVolumes;
    this.#sizes = new SizeCache(context);
    this.#checkAtMs = context.clock.now() + SPACE_CHECK_MS;
  }

  describe(): string {
    return "check the disk space for off-site backups";
  }

  allKeys(view: View): Iterable<string> {
    return view.count("offsite") === 0 ? [] : [KEY];
  }

  keysOf({ object }: Change): Iterable<string> {
    return object.kind === "offsite" ? [KEY] : [];
  }

  async reconcile(_key: string, signal: AbortSignal): Promise<number | undefined> {
    const { store, clock } = this.#context;
    const offsite = offsiteOf(store.view());
    if (offsite === undefined || offsite.isPaused) return undefined;
    if (clock.now() < this.#checkAtMs) return this.#checkAtMs;

    this.#sizes.expire();
    const spaces = new Map<string, ReturnType<SpaceOf>>();
    const spaceOf: SpaceOf = (node) =>
      spaces.getOrInsertComputed(node.id, () => this.#ask(node, signal));
    const nodes = [...store.view().list("node")];
    const shortages: SpaceShortage[] = [];
    for (const group of groupsToCopy(store.view(), offsite, clock.now())) {
      if (shortages.length === SHORTAGES_MAX) break;
      const shortage = await this.#shortageOf(group, nodes, spaceOf, offsite);
      if (shortage !== undefined) shortages.push(shortage);
    }
    signal.throwIfAborted();
    if (!deepEqual(shortages, offsite.shortages ?? [])) {
      await store.update((tx) => {
        const current = offsiteOf(tx);
        if (current === undefined) return;
        tx.update({ ...current, shortages: shortages.length > 0 ? shortages : undefined });
      });
    }
    this.#checkAtMs = clock.now() + Math.max(SPACE_CHECK_MS, spaces.size * SPACE_CHECK_MS_PER_NODE);
    return this.#checkAtMs;
  }

  /** While a size is unknown, a shortage neither begins nor ends. */
  async #shortageOf(
    { home, volumes }: Group,
    nodes: readonly Node[],
    spaceOf: SpaceOf,
    { shortages = [] }: Offsite,
  ): Promise<SpaceShortage | undefined> {
    const names = volumes.map(({ name }) => name).sort();
    const known = shortages.find(
      (each) => each.nodeId === home.id && deepEqual(each.volumes, names),
    );
    const ownSpace = await spaceOf(home);
    if (ownSpace === undefined) return known;
    if (ownSpace === "keeps-no-copies") return undefined;
    const { usedBytes } = ownSpace;
    let freeBytes = 0;
    let isUnknown = false;
    for (const node of temporaryCopyNodes(home, nodes)) {
      const space = await spaceOf(node);
      if (space === undefined) isUnknown = true;
      else if (space !== "keeps-no-copies") freeBytes = Math.max(freeBytes, space.freeBytes);
      // All that is on the disk would fit, so the volumes need no count.
      if (freeBytes >= usedBytes) return undefined;
    }
    if (isUnknown && known === undefined) return undefined;
    const limitBytes = known === undefined ? freeBytes : freeBytes / SHORTAGE_ENDS_AT;
    const bytes = await this.#sizes.bytesOf({ node: home, names, usedBytes, limitBytes });
    if (bytes === undefined) return known;
    if (bytes <= limitBytes) return undefined;
    return known ?? { nodeId: home.id, volumes: names, bytes, freeBytes };
  }

  async #ask(node: Node, parent: AbortSignal): ReturnType<SpaceOf> {
    if (!offersVolumes(node)) return undefined;
    try {
      return await withDeadline(
        this.#context.clock,
        SPACE_QUERY_TIMEOUT_MS,
        async (signal) => this.#openVolumes(node, signal).points.space(),
        parent,
      );
    } catch (error) {
      const cannotCopy = error instanceof TaskAccessError && error.reason === "cannot-copy-changes";
      return cannotCopy ? "keeps-no-copies" : undefined;
    }
  }
}

/** The groups for which a backup needs a temporary copy: those in use, without a fresh standby. */
function groupsToCopy(view: View, { settings }: Offsite, nowMs: number): Group[] {
  const uncopied = new Set([...settings.exclude, ...settings.asIs]);
  const groupNameOf = createGroupNamer(view);
  const groups = new Map<string, Group>();
  for (const volume of view.list("volume")) {
    const { name, nodeId, isCreated } = volume;
    const home = view.get("node", nodeId);
    if (home?.status.state !== "ready" || !isCreated) continue;
    if (uncopied.has(name) || pathOfPin(name) !== undefined) continue;
    const key = `${nodeId} ${groupNameOf(volume)}`;
    groups.getOrInsertComputed(key, (): Group => ({ home, volumes: [] })).volumes.push(volume);
  }
  const isInUse = ({ name }: Volume): boolean =>
    consumersOf(view, name).some(({ status }) => status.state === "running");
  const hasFreshCopy = (volumes: readonly Volume[]): boolean =>
    canServeCopy(view.get("node", freshCopyOf(volumes, nowMs)?.nodeId ?? ""));
  return [...groups.values()].filter(
    ({ volumes }) => volumes.some(isInUse) && !hasFreshCopy(volumes),
  );
}

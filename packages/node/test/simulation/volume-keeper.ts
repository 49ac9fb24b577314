import { Readable } from "node:stream";
import type { PinnedVolumeJson } from "@waggle/client";
import type { Random } from "@waggle/simkit";
import type { ControlApi } from "@waggle/swarm-manager";
import type { Node, Volume } from "@waggle/swarm-state";
import { blockOf, stagingVolumeName } from "@waggle/swarm-state/internal";
import { connectVolumes } from "../../src/protocols/volumes/client.ts";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";
import type { DataLedger } from "./data-ledger.ts";
import { type OutcomeChecker, pointsOn } from "./outcome-checker.ts";

const UPLOAD_TIMEOUT_MS = 20_000;

export interface VolumeKeeperOptions {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly ledger: DataLedger;
  readonly outcomes: OutcomeChecker;
  readonly count: (what: string) => void;
}

/**
 * An administrator who moves, imports, restores and fails over volumes. The argument `via` is the
 * host of any manager.
 */
export class VolumeKeeper {
  readonly #options: VolumeKeeperOptions;
  /** The volumes for which a copy was chosen after a recovery. */
  readonly #rescued = new Set<string>();
  /** Whether it has chosen the node of a single volume. That may part the volumes of a service. */
  #hasChosen = false;
  #imports = 0;

  constructor(options: VolumeKeeperOptions) {
    this.#options = options;
    const { swarm, random } = options;
    if (random.chance(0.3)) {
      for (const { tasks } of swarm.hosts) {
        if (random.chance(0.5)) tasks.volumes.obstacle = "it has no GNU tar";
      }
    }
  }

  /** A move to the volume's own node cancels the one in progress. */
  async act(via: SimulatedHost, mayImport = true): Promise<void> {
    const { random, count } = this.#options;
    const { control } = via.manager!;
    const volumes = await control.listVolumes();
    if (volumes.length === 0) return;
    const copied = volumes.filter(({ standby }) => standby?.copy !== undefined);
    if (mayImport && copied.length > 0 && random.chance(0.5)) {
      count("fail over");
      const { volumes: client } = via.client;
      const begun = await client.failover(random.pick(copied).volume.name);
      await client.waitForMove(begun);
      this.#options.outcomes.expectArrival(begun.Name, groupIdOf(begun));
      return;
    }
    const { name, nodeId, move } = random.pick(volumes).volume;
    const nodes = (await control.listNodes()).map(({ node }) => node);
    const others = nodes.filter(({ id }) => id !== nodeId || move !== undefined);
    if (mayImport && random.chance(0.3)) {
      count("import a volume");
      const own = random.chance(0.7) ? nodes.find(({ id }) => id === nodeId) : undefined;
      this.#hasChosen ||= own === undefined;
      await this.#import(via, name, own ?? random.pick(nodes), `IMPORT${this.#imports}`);
    } else if (others.length > 0) {
      count("move a volume");
      await control.moveVolume({ name, nodeId: random.pick(others).id, replace: true });
    }
  }

  /**
   * Restores a point, or undoes a restore. It uses the client, because that decides what counts as
   * success.
   */
  async restore(via: SimulatedHost): Promise<void> {
    const { swarm, random, ledger, outcomes, count } = this.#options;
    const { control } = via.manager!;
    const volumes = (await control.listVolumes()).filter(({ standby }) => standby !== undefined);
    if (volumes.length === 0) return;
    const { name, nodeId } = random.pick(volumes).volume;
    // The old copies on other nodes are left out, because a move can replace them meanwhile.
    const history = await control.getVolumeHistory(name);
    const entries = history.entries.filter(({ id }) => !id.startsWith("on-"));
    if (entries.length === 0) return;
    const entry = random.pick(entries);
    const only = random.chance(0.2);
    const names = [name, ...(only ? [] : entry.others)];
    const holder = swarm.hosts.find((host) => host.nodeId === entry.nodeId);
    const point = pointsOn(swarm.hosts).find(({ id }) => id === entry.id);
    const wanted = names.map(
      (each) =>
        point?.files[each]?.content ?? holder?.tasks.volumes.contents.get(`${each}-${entry.id}`),
    );
    count(entry.storeId === undefined ? "undo a restore or a failover" : "restore a point");
    this.#hasChosen = true;
    // The group of the volume can grow until the request arrives.
    ledger.expectRestore(
      name,
      ...(only ? [] : [...entry.others, ...Object.keys(point?.files ?? {})]),
    );
    const { volumes: client } = via.client;
    const begun = await client.restore(name, entry.id, { only });
    const cancel = async (): Promise<unknown> => {
      await swarm.sleep(random.range(0, 2_000));
      return control.moveVolume({ name, nodeId });
    };
    if (random.chance(0.15)) void cancel().catch(() => undefined);
    await client.waitForMove(begun);
    count("a restore has reported success");
    for (const [at, each] of names.entries()) {
      if (at === 0 || ledger.arrivalOf(each, groupIdOf(begun)) !== undefined) {
        outcomes.expectArrival(each, groupIdOf(begun), wanted[at]);
      }
    }
  }

  /**
   * Takes the documented ways out for volumes whose node is gone. Returns whether no volume needs
   * that, or moves.
   */
  async repair(via: SimulatedHost): Promise<boolean> {
    if (via.manager === undefined) return false;
    const { control } = via.manager;
    const nodes = (await control.listNodes()).map(({ node }) => node);
    const { ledger } = this.#options;
    const isHome = ({ name, nodeId }: Volume): boolean =>
      nodes.some(({ id }) => id === nodeId) &&
      (!ledger.isAstray(name) || ledger.isInUse(name) || this.#rescued.has(name));
    const volumes = (await control.listVolumes()).map(({ volume }) => volume);
    const open = volumes.filter(
      (volume) => volume.move ?? volume.partialImportId ?? !isHome(volume),
    );
    // A user has nothing to choose from until the nodes have been asked.
    const isAsking = (volume: Volume): boolean =>
      blockOf(volume)?.type === "awaits-survey" && volume.survey === undefined;
    for (const volume of open) {
      if (!volume.move && !isAsking(volume)) await this.#rescue(via, control, volume, nodes);
    }
    return open.length === 0 && (await this.#reunite(control, volumes));
  }

  /**
   * The backup needs both of its volumes on one node. Returns whether they were not moved for that.
   */
  async #reunite(control: ControlApi, volumes: readonly Volume[]): Promise<boolean> {
    const [data, backups] = ["shop_data", "shop_backups"].map((name) =>
      volumes.find((volume) => volume.name === name),
    );
    const mayBeApart = this.#hasChosen || this.#options.ledger.hasMovedAlone;
    if (!mayBeApart || !data || !backups || data.nodeId === backups.nodeId) return true;
    await control.moveVolume({ name: backups.name, nodeId: data.nodeId, replace: true });
    return false;
  }

  async #rescue(
    via: SimulatedHost,
    control: ControlApi,
    { name, nodeId, partialImportId }: Volume,
    nodes: readonly Node[],
  ): Promise<void> {
    const { swarm, ledger, count } = this.#options;
    if (ledger.isInUse(name)) return;
    this.#hasChosen = true;
    ledger.expectChoice(name);
    const text = ledger.textOf(name);
    const hosts = swarm.hosts.filter(({ tasks }) => tasks.volumes.contents.get(name) === text);
    // Otherwise the import would hide a loss.
    const loss = partialImportId === undefined ? ledger.findLoss(swarm.hosts, [name]) : undefined;
    if (loss !== undefined) throw new Error(loss);
    const holder = nodes.find(({ id }) => hosts.some((host) => host.nodeId === id));
    count(holder === undefined ? "import a lost volume" : "use a volume of a rejoined node");
    if (holder === undefined) {
      await this.#import(via, name, nodes.find(({ id }) => id === nodeId) ?? nodes[0]!, text);
    } else await control.moveVolume({ name, nodeId: holder.id, withoutCopy: true });
    if (ledger.isAstray(name)) this.#rescued.add(name);
  }

  /** Does what the route does. HTTP would wait for real time. */
  async #import(via: SimulatedHost, name: string, node: Node, text: string): Promise<void> {
    const { swarm, ledger } = this.#options;
    const { member, manager } = via;
    if (member === undefined || manager === undefined) return;
    const uploadId = `import${this.#imports++}`.padEnd(25, "x");
    const timeout = new AbortController();
    swarm.setTimer(UPLOAD_TIMEOUT_MS, () => timeout.abort());
    const access = connectVolumes(member.network, node, timeout.signal);
    const options = { moveId: uploadId, attempt: 0, labels: {} };
    const archive = Readable.from([Buffer.from(text)]);
    if (!(await access.files.obstacle())) {
      await access.files.stage(name, archive, options);
    } else {
      await access.write(stagingVolumeName(uploadId), archive, { ...options, replaces: false });
    }
    ledger.expectImport(name, uploadId, text);
    await manager.control.moveVolume({ name, nodeId: node.id, replace: true, uploadId });
  }
}

function groupIdOf({ Move: move }: PinnedVolumeJson): string {
  return move?.GroupID ?? move?.ID ?? "";
}

import type { ChangeEvent, View, Volume, VolumeMove } from "@waggle/swarm-state";
import type { ProgramEvent, SimulatedHost } from "../../src/testing/index.ts";
import { BACKUP, CACHE, SHARED_VOLUME } from "./shop.ts";

const LETTERS = "abcdefghijklmnopqrstuvwxyz";

/** What is known of the data of one volume, wherever they are. */
interface Account {
  /** Each confirmed write has added a letter. */
  text: string;
  /**
   * The contents of imports by the id of their move. One without a result may have replaced the
   * data.
   */
  readonly imports: Map<string, string>;
  /**
   * By node: the index at which a user gave up its copy. Its earlier tasks may not know that yet.
   */
  readonly givenUp: Map<string, number>;
  /**
   * The volume moved after the state that a recovery brought back. Tasks may get the old copy, but
   * `text` must survive.
   */
  isAstray: boolean;
  /**
   * For each text that was confirmed: the numbers of the write that made it, and of the one that
   * replaced it.
   */
  readonly spans: Map<string, { readonly from: number; to: number }>;
  /**
   * The texts from before a restore. Later writes can make them again, so they belong to no one
   * instant.
   */
  readonly earlierTexts: Set<string>;
  /** What restores and failovers have put on the disk, by the id of their group. */
  readonly arrivals: Map<string, string>;
  /** Whether a user has chosen a copy after a recovery. */
  isChosen: boolean;
  stored: Volume | undefined;
  /** The index of the entry that last gave it another node. */
  movedAt: number;
  /** The entry that gave it its first node. */
  firstPin?: { readonly index: number; readonly nodeId: string };
}

/**
 * Plays the programs that use volumes. Each must be the only writer, and must find all writes that
 * were confirmed before.
 */
export class DataLedger {
  /** The hosts of the swarm, once it exists. */
  hosts: readonly SimulatedHost[] = [];
  readonly #fail: (text: string) => void;
  readonly #accounts = new Map<string, Account>();
  readonly #running = new Map<string, { host: SimulatedHost; program: ProgramEvent }>();
  /** The index of the entry that created each task. */
  readonly #createdAt = new Map<string, number>();
  /** The volumes that a user has asked to restore, and `stack` for a rollback with data. */
  readonly #askedFor = new Set<string>();
  /** The tasks from before a recovery, and the hosts that stayed in the swarm. */
  #recovery: { taskIds: ReadonlySet<string>; members: readonly SimulatedHost[] } | undefined;
  #index = 0;
  #writes = 0;
  /**
   * Whether a volume has begun to move while there was no job to show that it belongs with another.
   */
  hasMovedAlone = false;

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  /** The latest data of the volume. */
  textOf(name: string): string {
    return this.#accountOf(name).text;
  }

  /** Whether a recovery has pinned the volume to an old copy. */
  isAstray(name: string): boolean {
    return this.#accountOf(name).isAstray;
  }

  /** Whether a program has the volume now, on any host. */
  isInUse(name: string): boolean {
    return [...this.#running.values()].some(({ program }) =>
      program.volumes.some((volume) => volume.name === name),
    );
  }

  /** Gives the host a volume with data, as `docker compose up` does. */
  plant({ tasks }: SimulatedHost, name: string, text: string): void {
    this.#accountOf(name).text = text;
    tasks.volumes.contents.set(name, text);
  }

  expectImport(name: string, moveId: string, text: string): void {
    this.#accountOf(name).imports.set(moveId, text);
  }

  /**
   * Call it before a user asks for earlier data of these volumes. `stack` stands for all volumes of
   * a rollback.
   */
  expectRestore(...names: readonly string[]): void {
    for (const name of names) this.#askedFor.add(name);
  }

  /** Call it before a user chooses the copy of a volume. */
  expectChoice(name: string): void {
    this.#accountOf(name).isChosen = this.isRewound;
  }

  /** What a restore or a failover has put into the volume. `undefined` if it has not arrived. */
  arrivalOf(name: string, groupId: string): string | undefined {
    return this.#accountOf(name).arrivals.get(groupId);
  }

  /** Whether the host has the latest data of a volume, or is about to get them. */
  dependsOn({ nodeId, tasks }: SimulatedHost): boolean {
    return [...this.#accounts].some(
      ([name, { stored, text }]) =>
        [stored?.nodeId, stored?.move?.toNodeId].includes(nodeId) ||
        tasks.volumes.contents.get(name) === text,
    );
  }

  /**
   * Whether a move compares the volumes with a store of this host. Later damage would be that of
   * the volumes themselves.
   */
  isMovingTo({ nodeId }: SimulatedHost): boolean {
    const moves = [...this.#accounts.values()].flatMap(({ stored }) => stored?.move ?? []);
    return moves.some(({ toNodeId, failover }) => toNodeId === nodeId && failover === undefined);
  }

  get isRewound(): boolean {
    return this.#recovery !== undefined;
  }

  /**
   * Call it when the entries after this index are lost, and the lost managers have left the swarm.
   */
  rewind(index: number): void {
    const members = this.hosts.filter(({ nodeId }) => nodeId !== undefined);
    this.#recovery = { taskIds: new Set(this.#createdAt.keys()), members };
    for (const account of this.#accounts.values()) account.isAstray ||= account.movedAt > index;
  }

  /** A program writes when it starts, and at the end of its shutdown. */
  onProgram(host: SimulatedHost, program: ProgramEvent): void {
    const { type, task, volumes } = program;
    if (volumes.length === 0) {
      if (task.service.name === CACHE) this.#fail(`task ${task.id} does not keep its VOLUME`);
      return;
    }
    this.#running.delete(task.id);
    if (type === "start") {
      this.#checkAlone(host, program);
      this.#checkNewest(host, program);
      this.#running.set(task.id, { host, program });
    }
    if (type !== "kill") this.#write(host, program);
  }

  /** Lets all programs write. */
  work(): void {
    for (const { host, program } of this.#running.values()) this.#write(host, program);
  }

  onApplied({ index, changes, restored }: ChangeEvent, view: View): void {
    if (index <= this.#index) return;
    this.#index = index;
    if (restored) {
      for (const volume of view.list("volume")) this.#accountOf(volume.name).stored = volume;
    } else {
      for (const { type, object } of changes) {
        if (object.kind === "task" && type === "create") this.#createdAt.set(object.id, index);
        if (object.kind === "volume" && type !== "delete") this.#follow(object, view);
      }
    }
  }

  /** The volume whose latest data no host has. */
  findLoss(
    hosts: readonly SimulatedHost[],
    names = [...this.#accounts.keys()],
  ): string | undefined {
    for (const name of names) {
      const { text, imports } = this.#accountOf(name);
      const isLatest = (found = ""): boolean =>
        found.startsWith(text) || [...imports.values()].includes(found);
      if (!hosts.some(({ tasks }) => isLatest(tasks.volumes.contents.get(name)))) {
        return `no host has the confirmed writes "${text}" of volume ${name}`;
      }
    }
    return undefined;
  }

  /**
   * Whether the volumes had these texts at one instant. A text that no program has written fits
   * every instant.
   */
  isOneInstant(texts: readonly (readonly [name: string, text: string])[]): boolean {
    const spans = texts
      .filter(([name, text]) => !this.#accountOf(name).earlierTexts.has(text))
      .flatMap(([name, text]) => this.#accountOf(name).spans.get(text) ?? []);
    return spans.every(({ from }) => spans.every(({ to }) => from < to));
  }

  /** A volume that programs on two hosts write to. */
  findTwoWriters(): string | undefined {
    const writers = new Map<string, SimulatedHost>();
    for (const { host, program } of this.#running.values()) {
      for (const { name } of program.volumes.filter(({ readOnly }) => !readOnly)) {
        const other = writers.get(name) ?? host;
        if (other !== host) return `${other.name} and ${host.name} write to volume ${name}`;
        writers.set(name, host);
      }
    }
    return undefined;
  }

  #follow(volume: Volume, view: View): void {
    const account = this.#accountOf(volume.name);
    const { nodeId = "", move, sinceMs } = account.stored ?? {};
    account.stored = volume;
    account.firstPin ??= { index: this.#index, nodeId: volume.nodeId };
    if (volume.move && !move && !view.byName("service", BACKUP)) this.hasMovedAlone = true;
    if (nodeId !== volume.nodeId) {
      account.movedAt = this.#index;
      const isLost = view.get("node", nodeId)?.status.state !== "ready";
      if (move?.failover ?? (isLost && move?.source?.nodeId !== nodeId)) {
        account.givenUp.set(nodeId, this.#index);
      }
    }
    const hasArrived = !volume.move && !volume.failure && volume.nodeId === move?.toNodeId;
    const goesBack = (move?.failover ?? move?.restore) !== undefined;
    if (hasArrived && goesBack && volume.sinceMs !== sinceMs) this.#goBack(volume, move);
    const imported = hasArrived ? account.imports.get(move.id) : undefined;
    if (imported !== undefined && !account.isAstray) account.text = imported;
  }

  /**
   * The user has given up the later writes. `StandbyChecker` and `OutcomeChecker` check what has
   * arrived.
   */
  #goBack({ name, nodeId }: Volume, { id, groupId = id, restore }: VolumeMove): void {
    if (
      restore !== undefined &&
      !this.#askedFor.has(restore.stack === undefined ? name : "stack")
    ) {
      this.#fail(`volume ${name} has got older data, although no command has chosen them`);
    }
    const account = this.#accountOf(name);
    const host = this.hosts.find((each) => each.nodeId === nodeId);
    account.text = host?.tasks.volumes.contents.get(name) ?? "";
    account.arrivals.set(groupId, account.text);
    if (/[^a-z\d]/i.test(account.text)) {
      this.#fail(`volume ${name} has got the damaged data "${account.text}"`);
    }
    if (restore !== undefined) {
      for (const text of account.spans.keys()) account.earlierTexts.add(text);
    }
    account.spans.clear();
  }

  /**
   * No service starts on older data unasked. `#write` checks that too, but not for a volume that a
   * recovery has led astray.
   */
  #checkNewest({ name: where, tasks }: SimulatedHost, { task, volumes }: ProgramEvent): void {
    for (const { name } of volumes) {
      if (tasks.volumes.unmounted.has(name)) {
        this.#fail(`task ${task.id} starts on ${where} without the disk of volume ${name}`);
      }
      const { isAstray, isChosen, text } = this.#accountOf(name);
      if (!isAstray || isChosen || this.#recovery?.taskIds.has(task.id) !== false) continue;
      const found = tasks.volumes.contents.get(name) ?? "";
      const holder = this.#recovery.members.find(
        (host) => host.tasks.volumes.contents.get(name) === text,
      );
      if (holder !== undefined && found !== text && text.startsWith(found)) {
        this.#fail(
          `task ${task.id} starts on "${found}" in volume ${name}, but ${holder.name} has "${text}"`,
        );
      }
    }
  }

  #checkAlone(host: SimulatedHost, { task, volumes }: ProgramEvent): void {
    for (const { name, readOnly } of volumes) {
      if (readOnly || name === SHARED_VOLUME) continue;
      for (const [id, other] of this.#running) {
        const writes = other.program.volumes.some((each) => each.name === name && !each.readOnly);
        if (writes && other.host === host) {
          this.#fail(`two writers of volume ${name} on ${host.name}: tasks ${id} and ${task.id}`);
        }
      }
    }
  }

  #write({ name: where, tasks }: SimulatedHost, { task, volumes }: ProgramEvent): void {
    for (const { name, readOnly } of volumes) {
      const account = this.#accountOf(name);
      const isGivenUp =
        (this.#createdAt.get(task.id) ?? 0) < (account.givenUp.get(task.nodeId) ?? 0);
      if (isGivenUp || account.isAstray) continue;
      if (task.service.name === CACHE && this.#isUnreported(account, task)) continue;
      const found = tasks.volumes.contents.get(name);
      if (
        found === undefined ||
        (found !== account.text && ![...account.imports.values()].includes(found))
      ) {
        const what = `task ${task.id} on ${where} finds "${found}" in volume ${name}`;
        this.#fail(`${what}, but "${account.text}" was confirmed`);
        continue;
      }
      if (readOnly) continue;
      const span = account.spans.get(found);
      if (span !== undefined) span.to = this.#writes;
      account.text = found + LETTERS.charAt(this.#writes % LETTERS.length);
      account.spans.set(account.text, { from: this.#writes++, to: Infinity });
      tasks.volumes.contents.set(name, account.text);
    }
  }

  /**
   * Only the node knows the image. If it is lost before its first report, the managers know of no
   * data, and choose another node.
   */
  #isUnreported({ stored, firstPin }: Account, task: ProgramEvent["task"]): boolean {
    if (stored?.isCreated !== true || firstPin === undefined) return true;
    return task.nodeId !== firstPin.nodeId && (this.#createdAt.get(task.id) ?? 0) < firstPin.index;
  }

  #accountOf(name: string): Account {
    const account = this.#accounts.get(name) ?? {
      text: "",
      imports: new Map(),
      givenUp: new Map(),
      spans: new Map(),
      earlierTexts: new Set(),
      arrivals: new Map(),
      isChosen: false,
      isAstray: false,
      stored: undefined,
      movedAt: 0,
    };
    this.#accounts.set(name, account);
    return account;
  }
}

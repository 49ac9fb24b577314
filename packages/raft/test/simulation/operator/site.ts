import type { FaultVfs } from "@waggle/raft-storage/testing";
import type { Random } from "@waggle/simkit";
import { isRaftNodeError, type NodeId, nodeId } from "../../../src/index.ts";
import { membersOf } from "../../../src/replica/base/members.ts";
import type { TestCluster } from "../../../src/testing/index.ts";
import type { CreateApplication } from "./application.ts";
import { Group } from "./group.ts";
import { Machine } from "./machine.ts";

const DEADLINE_MS = 45_000;

/** All machines of a run, and the procedures of the manual. */
export class Site {
  readonly world: TestCluster;
  readonly random: Random;
  readonly createApplication: CreateApplication;
  readonly coverage = new Map<string, number>();
  /** The current group is the last one. */
  readonly groups: Group[] = [];
  /** The directories of groups that were given up. */
  readonly foreignDisks: { id: NodeId; disk: FaultVfs }[] = [];
  /** Machines that were removed from the current group, with their disks. */
  removed: Machine[] = [];
  /** Backups of the current group, and of those from which it was restored. */
  backups: Uint8Array[] = [];
  release = 0;
  #highestId = 0;

  constructor(world: TestCluster, createApplication: CreateApplication) {
    this.world = world;
    this.random = world.random;
    this.createApplication = createApplication;
  }

  get group(): Group {
    return this.groups.at(-1)!;
  }

  count(what: string): void {
    this.world.record("operator", what);
    this.coverage.set(what, (this.coverage.get(what) ?? 0) + 1);
  }

  pause(msMax: number): Promise<undefined> {
    return this.world.sleep(this.random.range(0, msMax));
  }

  /** Repeats a step until it returns true. */
  async until(what: string, step: () => boolean | Promise<boolean>): Promise<void> {
    const deadlineMs = this.world.nowMs + DEADLINE_MS;
    while (!(await step())) {
      if (this.world.nowMs > deadlineMs) throw new Error(`waited in vain until ${what}`);
      await this.world.sleep(100);
    }
  }

  /** Returns whether a call succeeded. A refusal must have a code. */
  async attempt(name: string, call: Promise<unknown>): Promise<boolean> {
    try {
      await call;
      this.count(`${name}: done`);
      return true;
    } catch (error) {
      if (!isRaftNodeError(error)) throw error;
      this.count(`${name}: ${error.code}`);
      return false;
    }
  }

  openGroup(): void {
    this.groups.push(new Group(this.world, `g${this.groups.length}`));
    this.removed = [];
  }

  /** Switches a group off for good. */
  closeGroup({ machines }: Group): void {
    for (const machine of machines) {
      this.foreignDisks.push({ id: machine.id, disk: machine.copyDisk() });
    }
    machines.clear();
  }

  /** Adds an empty machine for the current group, by default with a new id. */
  addMachine(id: NodeId = nodeId(this.#highestId + 1)): Machine {
    const machine = new Machine(id, this.world, this.createApplication);
    this.#highestId = Math.max(this.#highestId, id);
    machine.release = this.release;
    this.group.machines.add(machine);
    return machine;
  }

  retire(machine: Machine): void {
    machine.crash();
    if (this.group.machines.delete(machine)) this.removed.push(machine);
  }

  /** Founds a group, with the same ids as each one before. Returns the founders that start late. */
  async found(): Promise<readonly Machine[]> {
    this.openGroup();
    this.backups = [];
    const length = this.random.pick([1, 2, 3, 3, 3, 4, 5]);
    const founders = Array.from({ length }, (_, at) => nodeId(at + 1));
    const late = this.random.shuffle(founders.map((id) => this.addMachine(id)));
    for (const machine of late) machine.founders = founders;
    for (const machine of late.splice(0, Math.floor(length / 2) + 1)) await machine.start();
    await this.leader();
    await this.world.sleep(this.random.range(100, 1_500));
    return late;
  }

  async leader(): Promise<Machine> {
    await this.until("the group has a leader", async () => {
      const { leader } = this.group;
      const index = await leader?.node.read({ timeoutMs: 500 }).catch(() => undefined);
      return index !== undefined && leader === this.group.leader;
    });
    return this.group.leader!;
  }

  async voters(): Promise<readonly Machine[]> {
    const { voters } = (await this.leader()).node.status().core.confState;
    return [...this.group.machines].filter(({ id }) => voters.includes(id));
  }

  /** Adds a voter, beside the others or in the place of one. */
  async join(old?: Machine): Promise<void> {
    const { id } = await this.startMachine();
    await this.until(`member ${id} is a voter`, async () => {
      const { node } = await this.leader();
      return this.attempt("join", old ? node.replaceMember(old.id, { id }) : node.addMember(id));
    });
  }

  async startMachine(): Promise<Machine> {
    const machine = this.addMachine();
    await machine.start();
    return machine;
  }

  /** Ends all faults, and replaces the members that were tampered with. Then all must work. */
  async repair(): Promise<void> {
    const { group } = this;
    this.world.network.heal();
    for (const machine of group.machines) {
      if (machine.process?.node.status().state === "removed") this.retire(machine);
      else if (machine.process === undefined && !machine.failure) await machine.start();
    }
    const tampered = [...group.machines].filter(({ isTampered }) => isTampered);
    if (tampered.length > 0) await this.world.sleep(3_000);
    this.#checkFailures();
    for (const machine of tampered) this.retire(machine);
    const { voters } = (await this.leader()).node.status().core.confState;
    for (const machine of tampered) if (voters.includes(machine.id)) await this.join(machine);
    await this.until("all members have the whole log", () => this.#isComplete());
    await this.world.sleep(300);
    await group.check();
  }

  async #isComplete(): Promise<boolean> {
    this.#checkFailures();
    const { node } = await this.leader();
    const { confState, commit } = node.status().core;
    await this.world.sleep(100);
    if (confState !== node.status().core.confState) return false;
    for (const machine of this.group.machines) {
      if (!membersOf(confState).has(machine.id)) this.retire(machine);
    }
    const { running } = this.group;
    const unknown = confState.learners.find((id) => running.every((each) => each.id !== id));
    if (unknown !== undefined) await this.attempt("clean up", node.removeMember(unknown));
    const complete = running.filter((machine) => machine.node.status().applied >= commit);
    return confState.votersOutgoing.length === 0 && complete.length === membersOf(confState).size;
  }

  #checkFailures(): void {
    for (const { id, failure, isTampered } of this.group.machines) {
      if (failure === undefined) continue;
      if (isTampered && isRaftNodeError(failure)) this.count(`stopped: ${failure.code}`);
      else throw new Error(`member ${id} failed: ${(failure as Error).message}`);
    }
  }
}

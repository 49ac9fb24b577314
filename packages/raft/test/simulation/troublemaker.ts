import type { ClientParts } from "./clients.ts";
import type { KeyValueMachine } from "./key-value-machine.ts";
import type { Profile, Trouble } from "./profile.ts";
import type { NodeId, RaftNode } from "../../src/index.ts";
import type { Random } from "@waggle/simkit";
import type { TestCluster, TestMember } from "../../src/testing/index.ts";
import type { VfsOperation } from "@waggle/raft-storage/testing";
import { isRaftStoreError } from "@waggle/raft-storage";
import { isRaftNodeError, nodeId } from "../../src/index.ts";
import { checkBackup } from "./backups.ts";
import { troubles } from "./profile.ts";

const MEMBERS_MAX = 6;

type Parts = Pick<ClientParts, "cluster" | "sleep" | "count" | "fail" | "isOn">;

/**
 * What finds no space on a full disk: anything, or what needs a new file while the current ones
 * have space, or snapshots.
 */
const fullDisks: Readonly<Record<string, (operation: VfsOperation, path: string) => boolean>> = {
  "for anything": (operation) => operation === "write" || operation === "create",
  "for new files": (operation) => operation === "create",
  "for snapshots": (operation, path) => operation === "write" && path.includes("snapshot"),
};

/** Makes trouble by the weights of a profile, as long as it may. */
export class Troublemaker {
  readonly #parts: Parts;
  readonly #profile: Profile;
  readonly #random: Random;
  /** Members that were removed; their ids are never used again. */
  readonly removed = new Set<number>();
  #newestId: number;
  readonly #changes = new Set<Promise<void>>();

  constructor(parts: Parts, profile: Profile, random: Random) {
    this.#parts = parts;
    this.#profile = profile;
    this.#random = random;
    this.#newestId = profile.members;
  }

  get #cluster(): TestCluster<KeyValueMachine> {
    return this.#parts.cluster;
  }

  async run(): Promise<void> {
    const { isOn, sleep, count } = this.#parts;
    while (isOn()) {
      await sleep(this.#random.range(0, 2 * this.#profile.troubleMs));
      if (!isOn()) return;
      const trouble = this.#draw();
      count(trouble);
      this.#make(trouble);
    }
  }

  /** Mends everything but what processes must be started for. */
  mend(): void {
    this.#cluster.network.heal();
    for (const member of this.#cluster.members) {
      member.trouble({});
      member.release();
    }
  }

  /** Resolves once all changes of the members have come to their end, one way or another. */
  async settled(): Promise<void> {
    while (this.#changes.size > 0) await Promise.all(this.#changes);
  }

  #draw(): Trouble {
    const { weights } = this.#profile;
    let left = this.#random.next() * troubles.reduce((sum, trouble) => sum + weights[trouble], 0);
    for (const trouble of troubles) {
      left -= weights[trouble];
      if (left < 0) return trouble;
    }
    return "heal";
  }

  #make(trouble: Trouble): void {
    const running = this.#cluster.members.filter((member) => member.isRunning);
    if (running.length === 0) return;
    const member = this.#random.pick(running);
    switch (trouble) {
      case "crash":
        member.crash("process");
        return;
      case "power":
        member.crash("power");
        return;
      case "power of all":
        for (const each of running) each.crash("power");
        return;
      case "isolate":
        this.#cluster.partition([member.id]);
        return;
      case "one way":
        this.#cluster.network.cut(member.id, this.#random.pick(running).id);
        return;
      case "heal":
        this.#cluster.network.heal();
        return;
      case "slow disk":
      case "stall disk":
      case "sync fails":
      case "disk full":
        this.#troubleDisk(trouble, member);
        return;
      case "freeze":
        member.freeze();
        void this.#parts.sleep(this.#random.range(50, 2_000)).then(() => member.thaw());
        return;
      case "snapshot":
        this.#watchStore(member.node.snapshot());
        return;
      case "backup":
        this.#watchStore(checkBackup(member.node, this.#parts));
        return;
      case "demote":
      case "promote":
      case "add":
      case "remove":
      case "replace":
      case "transfer":
        this.#change(trouble, member.node);
    }
  }

  #troubleDisk(trouble: Trouble, member: TestMember<KeyValueMachine>): void {
    const random = this.#random;
    if (trouble === "slow disk") member.trouble({ latencyMs: [1, random.range(5, 300)] });
    if (trouble === "stall disk") member.stall();
    if (trouble === "sync fails") {
      member.trouble({ fault: (operation) => (operation === "sync" ? "EIO" : undefined) });
    }
    if (trouble === "disk full") {
      const [what, isRefused] = random.pick(Object.entries(fullDisks));
      this.#parts.count(`disk full ${what}`);
      member.trouble({
        latencyMs: [0.1, random.range(1, 30)],
        fault: (operation, path) => (isRefused(operation, path) ? "ENOSPC" : undefined),
      });
    }
    void this.#parts.sleep(random.range(100, 7_000)).then(() => {
      member.trouble({});
      member.release();
    });
  }

  #change(trouble: Trouble, anyNode: RaftNode): void {
    const leader = this.#cluster.leader;
    if (leader === undefined) return;
    const { voters, learners } = leader.node.status().core.confState;
    const random = this.#random;
    const node = random.chance(0.5) ? leader.node : anyNode;
    if (trouble === "transfer") this.#watch(leader.node.transferLeadership(random.pick(voters)));
    else if (trouble === "demote") {
      this.#watch(node.demoteMember(random.pick(voters)), "a member was demoted");
    } else if (trouble === "promote") this.#watch(node.promoteMember(learners[0] ?? leader.id));
    else if (trouble === "remove") {
      if (voters.length < 2) return;
      const id = random.pick(voters);
      // Whatever comes of it: an id that may be gone is not started again.
      this.removed.add(id);
      this.#watch(node.removeMember(id));
    } else if (this.#cluster.members.length - this.removed.size < MEMBERS_MAX) {
      const old = trouble === "replace" ? random.pick(voters) : undefined;
      if (old !== undefined) this.removed.add(old);
      this.#watch(this.#join(node, old));
    }
  }

  /** A new member, in the place of an old one or beside the others. */
  async #join(node: RaftNode, old: NodeId | undefined): Promise<void> {
    const id = nodeId((this.#newestId += 1));
    const context = new Uint8Array(0);
    try {
      await this.#cluster.launch(id);
    } catch {
      // It was killed meanwhile: nobody misses it.
      return;
    }
    if (old === undefined) await node.addMember(id, context);
    else await node.replaceMember(old, { id, context });
    this.#parts.count(old === undefined ? "a member was added" : "a member was replaced");
  }

  /** For calls that pass on errors of the disk. */
  #watchStore(call: Promise<unknown>): void {
    const ended = call.catch((error: unknown) => {
      if (!isRaftStoreError(error)) throw error;
    });
    this.#watch(ended, "a snapshot was requested");
  }

  #watch(call: Promise<unknown>, success = "a change was made"): void {
    const watched = call.then(
      () => {
        this.#parts.count(success);
      },
      (error: unknown) => {
        if (!isRaftNodeError(error)) this.#parts.fail(error);
      },
    );
    this.#changes.add(watched);
    void watched.then(() => this.#changes.delete(watched));
  }
}

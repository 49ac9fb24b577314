import type { RaftNodeLimits } from "../../src/index.ts";
import type { Random } from "@waggle/simkit";

/** What befalls a group. Seeds take turns among them. */
export const profileNames = [
  "calm",
  "crashes",
  "power cuts",
  "partitions",
  "slow disks",
  "broken disks",
  "churn",
  "snapshots",
  "slow state machines",
  "everything",
] as const;

export type ProfileName = (typeof profileNames)[number];

/** How likely each kind of trouble is when trouble comes; weights, 0 for never. */
export interface Profile {
  readonly name: ProfileName;
  readonly members: number;
  readonly clients: number;
  /** Those that propose again, in sessions, until they have an answer. */
  readonly retryingClients: number;
  readonly keys: number;
  /** Milliseconds between two troubles, on average; 0 for none. */
  readonly troubleMs: number;
  readonly weights: Readonly<Record<Trouble, number>>;
  readonly snapshotEntries: number;
  readonly trailingEntries: number;
  readonly diskStallMs: number;
  /** The longest that a batch takes to be applied. */
  readonly applyMs: number;
  readonly readMode: "quorum" | "lease";
  readonly limits: Partial<RaftNodeLimits>;
}

/** What may happen to a group. */
export const troubles = [
  "crash",
  "power",
  "power of all",
  "isolate",
  "one way",
  "heal",
  "slow disk",
  "stall disk",
  "sync fails",
  "disk full",
  "add",
  "remove",
  "replace",
  "transfer",
  "demote",
  "promote",
  "snapshot",
  "backup",
  "freeze",
] as const;

export type Trouble = (typeof troubles)[number];

const weightsOf: Readonly<Record<ProfileName, Partial<Record<Trouble, number>>>> = {
  calm: { transfer: 1, backup: 1 },
  crashes: { crash: 4, transfer: 1 },
  "power cuts": { power: 4, "power of all": 1, snapshot: 2 },
  partitions: { isolate: 3, "one way": 3, heal: 3, freeze: 2, transfer: 1, backup: 1 },
  "slow disks": { "slow disk": 3, "stall disk": 2, transfer: 1 },
  "broken disks": { "sync fails": 3, "disk full": 2, power: 1 },
  churn: {
    add: 3,
    remove: 3,
    replace: 3,
    demote: 2,
    promote: 2,
    transfer: 1,
    crash: 1,
    isolate: 1,
    heal: 2,
  },
  snapshots: {
    crash: 2,
    power: 1,
    isolate: 2,
    heal: 3,
    "disk full": 2,
    add: 1,
    remove: 1,
    replace: 1,
    backup: 1,
  },
  "slow state machines": { crash: 2, transfer: 1, isolate: 1, heal: 1, backup: 2 },
  everything: Object.fromEntries(troubles.map((trouble) => [trouble, 2])),
};

export function drawProfile(seed: number, random: Random): Profile {
  const name = profileNames[seed % profileNames.length]!;
  const members = name === "churn" ? 3 : random.pick([1, 3, 3, 3, 4, 5]);
  const none = Object.fromEntries(troubles.map((trouble) => [trouble, 0]));
  const isSmall = ["snapshots", "everything", "broken disks"].includes(name) || random.chance(0.3);
  return {
    name,
    members,
    clients: 2 + random.integer(4),
    retryingClients: random.integer(4),
    keys: 1 + random.integer(4),
    troubleMs: random.range(200, 900),
    weights: { ...none, ...weightsOf[name] } as Record<Trouble, number>,
    snapshotEntries: isSmall ? 5 + random.integer(15) : 1_000,
    trailingEntries: isSmall ? random.integer(5) : 100,
    diskStallMs: 500 + random.integer(2_000),
    applyMs: name === "slow state machines" || random.chance(0.1) ? random.range(5, 400) : 0,
    limits: random.chance(0.2) ? { pendingProposalsMax: 2, applyQueueEntriesMax: 3 } : {},
    readMode: random.chance(0.4) ? "lease" : "quorum",
  };
}

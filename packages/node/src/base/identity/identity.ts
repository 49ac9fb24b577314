import { SECRET_BYTES } from "@waggle/swarm-identity";
import type { Trust } from "@waggle/swarm-state";
import { trustSchema } from "@waggle/swarm-state/schema";
import * as z from "zod";
import { FORMER_RAFT_IDS_MAX } from "../limits.ts";
import type { Random } from "../platform.ts";

const key = z
  .base64()
  .transform((text): Uint8Array => Uint8Array.fromBase64(text))
  .refine((secret) => secret.length === SECRET_BYTES, `a key has ${SECRET_BYTES} bytes`);
const raftId = z.number().int().positive();
const knownManager = z.object({ nodeId: z.string(), raftId, address: z.string() });
const trust = z.unknown().transform((value): Trust => trustSchema.read(value, "trust"));
const certificate = z.object({
  chain: z.string(),
  issuer: z.object({ subject: z.string(), publicKey: z.string() }),
});

/** Managers with their Raft ids, as other nodes send them. */
export const knownManagersSchema = z.array(knownManager).max(1_000);

/** A `Grant` of the CA, as a manager sends it. */
export const grantSchema = z.object({ trust, certificate: certificate.optional() });

export const identitySchema = z.object({
  /** The format version. It is 1 while the node has `nodeKey`. */
  version: z.literal([1, 2]),
  nodeId: z.string().regex(/^[0-9a-z]{25}$/),
  /** The key that all nodes share until the swarm has certificates: see `shared-keys.ts`. */
  nodeKey: key.optional(),
  /** Only on managers. */
  manager: z
    .object({
      raftId,
      /** The secret from which the shared keys are derived. Deleted with `nodeKey`. */
      swarmSecret: key.optional(),
      /** Encrypts the Raft log. Absent in data from before 0.1.0. */
      logKey: key.optional(),
      /** Present while the log changes to a new `logKey`. */
      formerLogKey: key.optional(),
      /** Encrypts the identity file, in base64. Present while autolock is on. */
      unlockKey: z.base64().optional(),
      /** Folder of the Raft log. Default: `raft`. */
      logFolder: z
        .string()
        .regex(/^raft-[0-9]{1,16}$/)
        .optional(),
      /** This node's Raft ids before each recovery, the latest last. */
      formerRaftIds: z.array(raftId).max(FORMER_RAFT_IDS_MAX).optional(),
    })
    .optional(),
  /**
   * The node's certificate and private key. A provisional certificate is renewed as soon as there
   * is a leader.
   */
  credentials: certificate.extend({ key: z.string(), isProvisional: z.boolean() }).optional(),
  /**
   * The private key of a requested certificate. It is stored first, so that the request can be
   * repeated after a crash.
   */
  nextKey: z.string().optional(),
  trust: trust.optional(),
  /** As `host:port`. */
  listenAddress: z.string(),
  advertiseAddress: z.string(),
  /** The last known managers, to reconnect after a restart. Workers do not know their Raft ids. */
  managers: z.array(knownManager.partial({ raftId: true })).max(1_000),
});

/** This node's id, keys and addresses in its swarm. */
export type Identity = z.output<typeof identitySchema>;
export type Credentials = NonNullable<Identity["credentials"]>;
export type ManagerKeys = NonNullable<Identity["manager"]>;

/** Whether the node connects to others with shared keys, instead of a certificate. */
export function dialsWithSharedKeys({
  credentials,
  trust,
}: Pick<Identity, "credentials" | "trust">): boolean {
  return credentials === undefined || trust?.upgradeStage === "issuing";
}

/** Deletes the shared keys when the node no longer needs them. */
export function withoutUnusedKeys(identity: Identity): Identity {
  const { nodeKey, manager, ...rest } = identity;
  const isNeeded = dialsWithSharedKeys(identity) || identity.trust?.upgradeStage === "switching";
  if (nodeKey === undefined || isNeeded) return identity;
  return { ...rest, version: 2, manager: manager && { ...manager, swarmSecret: undefined } };
}

export function createLogKey(random: Random): Uint8Array {
  return new Uint8Array(random.bytes(SECRET_BYTES));
}

/** A lower bound of the swarm's workers. Its size is known only rounded up to a power of two. */
export function workersAtLeast({ trust, managers }: Identity): number {
  return Math.floor((trust?.swarmSize ?? 0) / 2) + 1 - managers.length;
}

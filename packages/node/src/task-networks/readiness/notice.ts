/*
 * A node's notice is its meta in gossip. A node that never had anything to report has empty meta.
 *
 *     0                  the node is starting, and does not know its tasks yet
 *     1 | entry …        each 5 bytes, big-endian: the hash of a task's id (39 bits), and whether the task runs (1 bit)
 */
const Kind = { starting: 0, tasks: 1 } as const;
const ENTRY_BYTES = 5;

/**
 * A readiness notice, which a node publishes through gossip: whether its tasks are running, by
 * `hashOfTask`. It lists only tasks for which the replicated state may be wrong.
 */
export type ReadinessNotice = ReadonlyMap<number, boolean>;

export const STARTING_NOTICE: Uint8Array = Uint8Array.of(Kind.starting);

export function isStartingNotice(meta: Uint8Array): boolean {
  return meta[0] === Kind.starting;
}

/** Encodes a notice as gossip metadata. `runs` maps task ids to whether they are running. */
export function encodeNotice(runs: ReadonlyMap<string, boolean>): Uint8Array {
  const meta = Buffer.alloc(1 + runs.size * ENTRY_BYTES);
  let offset = meta.writeUInt8(Kind.tasks);
  for (const [taskId, isRunning] of runs) {
    offset = meta.writeUIntBE(hashOfTask(taskId) * 2 + Number(isRunning), offset, ENTRY_BYTES);
  }
  return meta;
}

/**
 * Decodes a notice from gossip metadata. Empty for an unknown format, such as that of a later
 * release.
 */
export function decodeNotice(meta: Uint8Array): ReadinessNotice {
  const notice = new Map<number, boolean>();
  if (meta[0] !== Kind.tasks) return notice;
  const bytes = Buffer.from(meta.buffer, meta.byteOffset, meta.length);
  for (let offset = 1; offset + ENTRY_BYTES <= bytes.length; offset += ENTRY_BYTES) {
    const entry = bytes.readUIntBE(offset, ENTRY_BYTES);
    notice.set(Math.floor(entry / 2), entry % 2 === 1);
  }
  return notice;
}

/** The largest prime below 2^39. */
const MODULUS = 2 ** 39 - 7;

/**
 * Hashes a task id. The hash must be unique only among one node's tasks, and ids are random, so it
 * need not mix well.
 */
export function hashOfTask(taskId: string): number {
  let hash = 0;
  for (let at = 0; at < taskId.length; at += 1) {
    hash = (hash * 10_007 + taskId.charCodeAt(at)) % MODULUS;
  }
  return hash;
}

import * as z from "zod";
import { grantSchema, knownManagersSchema } from "../../base/identity/identity.ts";
import { decodeJson } from "../../peer/json.ts";
import { JOIN_MESSAGE_BYTES_MAX } from "../limits.ts";

const address = z.string().min(3).max(300);
const bytes = z.base64().max(1_024);

/** `PEER_VERSION` of the sender. 0.30.0 sends none. */
const peerVersion = z.number().optional();

const schema = z.discriminatedUnion("type", [
  /** Joiner → manager: asks for the swarm's fingerprint. */
  z.object({ type: z.literal("identify") }),
  /**
   * Manager → joiner: the fingerprint, as in the join tokens of the swarm. Over TLS, also its root
   * certificate.
   */
  z.object({
    type: z.literal("identity"),
    fingerprint: z.string().max(255),
    root: z.string().optional(),
    nowMs: z.number().min(0).max(8e15).optional(),
  }),
  /** Joiner → manager: requests to join. */
  z.object({
    type: z.literal("join"),
    availability: z.enum(["active", "pause", "drain"]),
    hostname: z.string().max(255),
    address,
    /** `STATE_VERSION` of the joiner's release. The default lets 0.0.0 learn why it is refused. */
    stateVersion: z.number().int().positive().default(1),
    peerVersion,
    /** For the node's certificate. Optional for the same reason. */
    certificateRequest: z.string().optional(),
    /** Over TLS: proves the secret of the join token. */
    proof: bytes.optional(),
  }),
  /**
   * Manager → joiner: id and certificate of the new node. Shared keys only while the swarm uses
   * them.
   */
  z.object({
    type: z.literal("accepted"),
    nodeId: z.string(),
    peerVersion,
    grant: grantSchema.optional(),
    proof: bytes.optional(),
    nodeKey: bytes.optional(),
    manager: z
      .object({ raftId: z.number().int().positive(), swarmSecret: bytes.optional() })
      .optional(),
    managers: knownManagersSchema,
  }),
  /** Manager → joiner: the address of the leader, if it is another manager. */
  z.object({ type: z.literal("redirect"), address }),
  z.object({ type: z.literal("refused"), code: z.string(), message: z.string() }),
  /**
   * Joiner → manager: Raft listens at the address of the first message. Only managers send this.
   */
  z.object({ type: z.literal("ready") }),
  /** Manager → joiner: the node is a member. */
  z.object({ type: z.literal("complete") }),
]);

/**
 * Messages of the join protocol. `identify` → `identity` comes first. Then a worker needs `join` →
 * `accepted`. A manager also needs `ready` → `complete`, so that it counts in the quorum only when
 * it can respond.
 */
export type JoinMessage = z.output<typeof schema>;
export type JoinMessageOf<T extends JoinMessage["type"]> = Extract<JoinMessage, { type: T }>;

export function encodeJoinMessage(message: JoinMessage): Uint8Array {
  return Buffer.from(JSON.stringify(message));
}

/** @throws NodeError `protocol` */
export function decodeJoinMessage(frame: Uint8Array): JoinMessage {
  return decodeJson(frame, schema, "join message", JOIN_MESSAGE_BYTES_MAX);
}

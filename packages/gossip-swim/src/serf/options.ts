import type { SwimHooks } from "../hooks.ts";
import type { SwimMemberOptions } from "../node/member.ts";
import type { SerfQuery } from "./core/queries.ts";
import type { Tags } from "./core/tags.ts";

/** Options of a query. */
export interface SerfQueryOptions {
  /**
   * How long to accept answers, up to 24 days. Default: Serf's, 3.2 s in a local network with up to
   * 9 members.
   */
  readonly timeoutMs?: number | undefined;
  /** Only these members answer. Default: all. */
  readonly names?: readonly string[] | undefined;
  /** Only members whose tags match answer: tag names with regular expressions. Default: all. */
  readonly tags?: Tags | undefined;
  /** Whether each queried member also sends an ack immediately. Default true. */
  readonly acks?: boolean | undefined;
  /**
   * Number of other members that also relay each answer, for networks with high packet loss; up
   * to 255. Default 0.
   */
  readonly relays?: number | undefined;
  /** Ends the query early. Answers that already arrived can still be read. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of a member of a Serf cluster. */
export interface SerfMemberOptions extends Omit<
  SwimMemberOptions,
  "meta" | "applicationVersions" | "hooks"
> {
  /** SWIM hooks. The others are used by Serf itself. */
  readonly hooks?: Pick<SwimHooks, "mayJoin" | "mayMerge" | "distributors"> | undefined;
  /** Default: none. */
  readonly tags?: Tags | undefined;
  /** Answers a query with up to 800 bytes, or undefined for no response. Default: no response. */
  readonly answerQuery?: ((query: SerfQuery) => Uint8Array | undefined) | undefined;
}

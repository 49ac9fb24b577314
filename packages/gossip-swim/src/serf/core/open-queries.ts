import { BoundedMap } from "../../internal/bounded-map.ts";
import type { QueryFilters } from "./filters.ts";
import { INTERNAL, type Query, type Response } from "./messages.ts";
import { SwimError } from "../../errors.ts";
import { openQueriesMax, queryTimeoutMsMax } from "./limits.ts";

/** A response to a query: an ack, or a response of the application. */
export type SerfQueryResponse =
  | { readonly type: "ack"; readonly from: string }
  | { readonly type: "response"; readonly from: string; readonly payload: Uint8Array };

/** A query of this node. */
export interface OwnQuery extends QueryFilters {
  readonly name: string;
  readonly payload: Uint8Array;
  readonly timeoutMs: number;
  readonly wantsAck: boolean;
  /** Number of other members that also relay each answer. */
  readonly relays: number;
}

/** Validates a query. @throws SwimError `invalid-argument` */
export function checkQuery({ name, timeoutMs, relays }: OwnQuery): void {
  if (name.startsWith(INTERNAL)) {
    throw invalid(`names that start with ${INTERNAL} are reserved for Serf`);
  }
  if (!(timeoutMs > 0 && timeoutMs <= queryTimeoutMsMax)) {
    throw invalid(`timeoutMs must be above 0, and at most ${queryTimeoutMsMax}`);
  }
  if (!Number.isInteger(relays) || relays < 0 || relays > 255) {
    throw invalid("relays must be 0 to 255");
  }
}

function invalid(message: string): SwimError {
  return new SwimError("invalid-argument", message);
}

interface OpenQuery {
  readonly time: number;
  readonly onAnswer: (answer: SerfQueryResponse) => void;
  /** Senders of acks and of responses, because each may arrive several times. */
  readonly acked: Set<string>;
  readonly answered: Set<string>;
}

/** The queries of this node that wait for responses. */
export class OpenQueries {
  readonly #byId = new BoundedMap<number, OpenQuery>(openQueriesMax);

  /** Starts to report the responses to a query. */
  open({ id, time }: Query, onAnswer: (answer: SerfQueryResponse) => void): void {
    this.#byId.set(id, { time, onAnswer, acked: new Set(), answered: new Set() });
  }

  close({ id }: Query): void {
    this.#byId.delete(id);
  }

  handleResponse({ id, time, from, isAck, payload }: Response): void {
    const query = this.#byId.get(id);
    if (query?.time !== time) return;
    const known = isAck ? query.acked : query.answered;
    if (known.has(from)) return;
    known.add(from);
    query.onAnswer(isAck ? { type: "ack", from } : { type: "response", from, payload });
  }
}

import type { ExtensionMessage, StreamMessage } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../members/membership.ts";
import type { Streams } from "./streams.ts";
import { encodeText } from "../../codec/text.ts";
import { metaFetchesMax } from "../../limits.ts";
import { Extension } from "./digest.ts";

/**
 * Fetches large meta from its owners, a few at a time. Failed fetches are retried with the next
 * state exchange.
 */
export class MetaFetches {
  readonly #ctx: Context;
  readonly #streams: Streams;
  readonly #membership: Membership;
  /** Names of members still to ask, and of those whose fetch failed. */
  readonly #wanted = new Set<string>();
  readonly #later = new Set<string>();
  #open = 0;

  constructor(ctx: Context, streams: Streams, membership: Membership) {
    this.#ctx = ctx;
    this.#streams = streams;
    this.#membership = membership;
  }

  want(name: string): void {
    this.#wanted.add(name);
    this.#next();
  }

  /** Retries failed fetches. */
  retry(): void {
    for (const name of this.#later) this.#wanted.add(name);
    this.#later.clear();
    this.#next();
  }

  #next(): void {
    for (const name of this.#wanted) {
      if (this.#open >= metaFetchesMax) return;
      this.#wanted.delete(name);
      this.#later.delete(name);
      this.#fetch(name);
    }
  }

  #fetch(name: string): void {
    const { roster } = this.#ctx;
    const slot = roster.find(name);
    // The member is gone or has small meta now. A later announcement adds it again.
    if (slot === undefined || !roster.isActive(slot) || !this.#membership.isMetaMissing(slot)) {
      return;
    }
    const body = encodeText(name);
    const request: ExtensionMessage = { type: "extension", kind: Extension.meta, body };
    const onAnswer = (answer: StreamMessage | undefined): boolean => {
      this.#open -= 1;
      const isTaken =
        answer?.type === "extension" &&
        answer.kind === Extension.meta &&
        this.#membership.putMeta(name, answer.body);
      if (!isTaken) this.#later.add(name);
      this.#next();
      return isTaken;
    };
    const streamId = this.#streams.open(roster.addressOf(slot), request, { onAnswer });
    if (streamId === undefined) this.#later.add(name);
    else this.#open += 1;
  }
}

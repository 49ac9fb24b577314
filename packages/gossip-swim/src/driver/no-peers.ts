import { addressText, type Seed } from "../address.ts";
import type { StreamMessage } from "../codec/wire-messages.ts";
import type { NoResponse } from "./exchange.ts";
import { SwimError } from "../errors.ts";

const QUOTED_MAX = 200;
const REASONS_MAX = 3;

/** Describes why a response was not useful. A peer's text is quoted and shortened. */
export function reasonOf(answer: StreamMessage | NoResponse): string {
  if (answer.type === "no-answer") return answer.reason;
  if (answer.type === "error") {
    return `the peer reports ${JSON.stringify(answer.message.slice(0, QUOTED_MAX))}`;
  }
  return "the peer has the same name as this node, or the application refuses it";
}

/** Creates the error for a `join` that reached no member. */
export function noPeers(seeds: readonly Seed[], reasons: readonly string[]): SwimError {
  const names = seeds.map(addressText).join(", ");
  const unknown = seeds.filter(({ ips }) => ips?.length === 0);
  const all = [
    ...unknown.map(({ host }) => `the host name ${host} cannot be resolved`),
    ...reasons,
  ];
  const told = [...new Set(all)].slice(0, REASONS_MAX).join("; ");
  const why = told || "the list contains only this node, or too many streams are open";
  return new SwimError("no-peers", `no member answered at ${names || "any address"}: ${why}`);
}

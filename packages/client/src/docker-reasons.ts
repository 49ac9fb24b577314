// Docker sends no reasons, so this file finds them in its messages. No other file of a client may
// read the messages of a node.
import type { ClientErrorReason } from "./types/reasons.ts";

/** The first text that matches gives the reason. */
const REFUSAL_TEXTS: readonly (readonly [text: RegExp, reason: ClientErrorReason])[] = [
  [/^page not found$/, "unknown-route"],
  [/update out of sequence$/, "out-of-sequence"],
  [/^rpc error: code = Unavailable /, "leader-unavailable"],
  [/^rpc error: code = DeadlineExceeded /, "unknown-outcome"],
  [/^No such container: \S+$/, "no-such-container"],
  [/not a directory/, "not-a-directory"],
  // The name of a proxy says nothing about the registry.
  [/^(?!.*proxyconnect).*(?:dial tcp: lookup |network is unreachable)/s, "no-route"],
  [/^no route leads to the registry$/, "no-route"],
];

/** Derives the reason code for an error response that has none. */
export function inferDockerReason(message: string): ClientErrorReason | undefined {
  return REFUSAL_TEXTS.find(([text]) => text.test(message))?.[1];
}

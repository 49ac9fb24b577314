// Earlier releases and Docker send no reasons, so this file finds them in the messages. No other
// file of a client may read the messages of a node. The texts are those of releases that exist: do
// not change them when you reword a message.
import type { ClientErrorReason } from "./types/reasons.ts";
import type { StackServiceStatusJson } from "./types/stack.ts";
import type { SwarmInfoJson } from "./types/swarm.ts";

/** The first text that matches gives the reason. */
type Texts<Reason> = readonly (readonly [text: RegExp, reason: Reason])[];

const REFUSAL_TEXTS: Texts<ClientErrorReason> = [
  [/^page not found$/, "unknown-route"],
  [/update out of sequence$/, "out-of-sequence"],
  [/^rpc error: code = Unavailable /, "leader-unavailable"],
  [/^rpc error: code = DeadlineExceeded /, "unknown-outcome"],
  [/^No such container: \S+$/, "no-such-container"],
  [/not a directory/, "not-a-directory"],
];

const TASK_TEXTS: Texts<string> = [
  [/^task: non-zero exit/, "non-zero-exit"],
  [/^starting container failed/, "not-started"],
];

function translate<Reason>(texts: Texts<Reason>, message: string): Reason | undefined {
  return texts.find(([text]) => text.test(message))?.[1];
}

/** Derives the reason code for an error response that has none. */
export function inferLegacyRefusalReason(message: string): ClientErrorReason | undefined {
  return translate(REFUSAL_TEXTS, message);
}

/** The reason of an ended task whose status has none. `error` is `Status.Err`. */
export function inferLegacyTaskErrorReason(error: string): string | undefined {
  return translate(TASK_TEXTS, error);
}

/** The reason of a node's `Swarm.Error` that has none. */
export function inferLegacySwarmErrorReason(error: string): SwarmInfoJson["ErrorReason"] {
  return translate([[/it was removed from the swarm/, "removed"]], error);
}

/** The reason of a stack's service whose status has none. */
export function inferLegacyServiceStatusReason(message: string): StackServiceStatusJson["Reason"] {
  return translate([[/^is next$/, "next"]], message);
}

import { isTransportError } from "@waggle/transport";
import { codeOf, messageOf } from "../../base/errors.ts";

const JOIN_AGAIN = "Run `docker swarm leave --force` on this node, then join again.";

/** Tells users why this node gets no certificate, and what to do. Empty if another attempt may succeed. */
export function explainRefusal(error: unknown): string {
  if (codeOf(error) === "not-found") {
    return `The managers refuse this node: it was removed from the swarm. ${JOIN_AGAIN}`;
  }
  if (codeOf(error) === "failed-precondition") {
    return `The managers refuse this node: ${messageOf(error)}. ${JOIN_AGAIN}`;
  }
  if (codeOf(error) === "wrong-clock")
    return `This node cannot renew its certificate, because ${messageOf(error)}.`;
  if (!isTransportError(error)) return "";
  if (error.reason === "untrusted") {
    return (
      "This node and its managers have different root certificates. While it was down, the root was replaced as compromised," +
      ` or more than three times, or the managers created another swarm. ${JOIN_AGAIN}`
    );
  }
  if (error.reason !== "expired") return "";
  return (
    `The clock of this machine seems to be wrong: ${error.message}. Correct it, for example with` +
    " `timedatectl set-ntp true`. The node then reconnects."
  );
}

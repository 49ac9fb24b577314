import { processFeaturesOf, whyNoProcess } from "@waggle/swarm-state";
import type { ProcessFeature, Task } from "@waggle/swarm-state";
import { unsupported } from "../internal/failures.ts";
import { signalNumber } from "./signals.ts";

/**
 * Refuses settings that plain processes do not support, instead of ignoring them.
 * @throws ExecutorError `spec-unsupported`.
 */
export function checkSpec(task: Task, features: readonly ProcessFeature[]): void {
  const { command, args, stopSignal, user, secrets, configs } = task.spec.container;
  if (command.length + args.length === 0) {
    throw unsupported(`image "${task.spec.container.image}" needs a command: add one`);
  }
  if ([...command, ...args].some((text) => text.includes("\0"))) {
    throw unsupported("a command cannot contain a zero byte");
  }
  const refusal = whyNoProcess(task.spec.container, { isStored: true });
  if (refusal !== undefined) throw unsupported(refusal);
  const missing = processFeaturesOf(task.spec.container).find((need) => !features.includes(need));
  if (missing !== undefined) {
    throw unsupported(`this node lacks the feature "${missing}": the task needs another node`);
  }
  const hasFiles = secrets !== undefined || configs !== undefined;
  // Only root could open the private folder.
  if (hasFiles && user !== "" && process.getuid?.() === 0 && !features.includes("process-mounts")) {
    throw unsupported(
      "this node cannot give secrets and configs to another user, because it may not mount: omit the user, or give the node CAP_SYS_ADMIN",
    );
  }
  signalNumber(stopSignal);
}

import { processFeaturesOf, whyNoProcess } from "@waggle/swarm-state";
import type { ProcessFeature, Task } from "@waggle/swarm-state";
import { unsupported } from "../internal/failures.ts";
import { signalNumber } from "./signals.ts";

/**
 * Refuses settings that plain processes do not support, instead of ignoring them.
 * @throws ExecutorError `spec-unsupported`.
 */
export function checkSpec(task: Task, features: readonly ProcessFeature[]): void {
  const { command, args, stopSignal, user, bundle } = task.spec.container;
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
  const leavesRoot = bundle !== undefined && user === "" && process.getuid?.() === 0;
  if (leavesRoot && !features.includes("process-privileges")) {
    throw unsupported(
      'this node needs Linux and util-linux to run a bundle as another user than root: install them, or set the user "root"',
    );
  }
  signalNumber(stopSignal);
}

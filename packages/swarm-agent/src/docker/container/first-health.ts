import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { followsCompose } from "@waggle/swarm-state/internal";
import { monotonicMs } from "../../clock.ts";
import { checkEarly } from "../../internal/early-checks.ts";
import { taskNameOf } from "../../internal/templates.ts";
import { isPublicListener, readTcpSockets } from "../../internal/tcp-sockets.ts";
import { withScope } from "../../internal/waits.ts";
import type { Container } from "../engine/container.ts";
import type { Preparation } from "./prepare.ts";

/** The Engine's own checks of a container. */
interface EngineChecks {
  /** The last known state. */
  readonly latest: () => Container | undefined;
  /** Resolves when the container is healthy or unhealthy, or has ended. */
  readonly untilResult: (signal: AbortSignal) => Promise<Container>;
}

/**
 * Waits for the Engine's result. For a Compose service, also runs the health check itself, and resolves as soon as that
 * passes. The Engine alone decides whether the container is unhealthy.
 */
export function untilFirstResult(
  preparation: Preparation,
  { latest, untilResult }: EngineChecks,
  step: AbortSignal,
): Promise<Container> {
  const { task, parts } = preparation;
  // With `start_interval`, the user has chosen how often the check runs.
  const hasOwnInterval = (task.spec.container.healthCheck?.startIntervalMs ?? 0) > 0;
  if (!followsCompose(task.service) || hasOwnInterval) return untilResult(step);
  return withScope(step, ({ signal }) => {
    const result = untilResult(signal);
    const early = checkEarly(() => passes(preparation, latest(), signal), parts.clock, signal);
    return Promise.race([
      result,
      early.then((hasPassed) => (hasPassed ? latest() : undefined) ?? result),
    ]);
  });
}

/** The Engine cannot end a command. So this waits for a check that hangs, and starts no second one. */
async function passes(
  { task, parts: { engine, clock } }: Preparation,
  container: Container | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  if (container?.healthCheck === undefined || !container.isRunning) return false;
  // Database images prepare an empty volume with a temporary server. It passes their usual checks, but has no open port.
  if (container.exposesTcp && !(await readTcpSockets(container.pid)).some(isPublicListener))
    return false;
  const { argv, timeoutMs } = container.healthCheck;
  const { execInContainer } = await import("../access/exec.ts");
  const streams = { tty: false, stdin: false, stdout: true, stderr: true };
  const exec = await execInContainer(
    { engine, clock, name: taskNameOf(task), signal },
    { ...streams, argv, env: [], user: "", dir: "", privileged: false },
    Readable.from([]),
  );
  const startMs = monotonicMs(clock);
  await finished(Readable.from(exec.output).resume());
  return (await exec.exitCode()) === 0 && monotonicMs(clock) - startMs <= timeoutMs;
}

import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { followsCompose, withScope } from "@waggle/swarm-state/internal";
import { taskNameOf } from "../../base/templates.ts";
import { monotonicMs } from "../../clock.ts";
import { ExecutorError } from "../../errors.ts";
import { checkEarly } from "../../execution/early-checks.ts";
import { tolerateUnhealthyStart, whileReporting } from "../../execution/health-rules.ts";
import type { StepOptions } from "../../executor.ts";
import { isPublicListener, readTcpSockets } from "../../system/tcp-sockets.ts";
import type { Container } from "../engine/container.ts";
import type { PrepareContext } from "./prepare.ts";

/** A container that has been started. */
interface WatchedContainer {
  /** The last known state. */
  readonly latest: () => Container | undefined;
  /** Resolves when `isWanted` holds. Calls `whileUnreachable` while the Engine does not respond. */
  readonly until: (
    isWanted: (container: Container) => boolean,
    signal: AbortSignal,
    whileUnreachable: () => Promise<void>,
  ) => Promise<Container>;
}

/**
 * Waits for the result of the health check. The image may define it, so only the Engine knows how
 * long that may take.
 */
export async function waitForHealthCheck(
  preparation: PrepareContext,
  { latest, until }: WatchedContainer,
  options: StepOptions,
): Promise<Container> {
  const { task, deps } = preparation;
  const { clock, logger, watch } = deps;
  const whileUnreachable = (): Promise<void> =>
    Promise.reject(
      new ExecutorError("temporary", watch.problem() ?? "the Docker Engine does not answer"),
    );
  const leaving =
    (...states: readonly Container["health"][]) =>
    (signal: AbortSignal): Promise<Container> =>
      until(
        ({ isRunning, health }) => !isRunning || !states.includes(health),
        signal,
        whileUnreachable,
      );
  const report = (): void => options.onProgress?.("waiting for the health check");
  if (followsCompose(task.service)) {
    const { health } = await until(() => true, options.signal, whileUnreachable);
    // The services that depend on this one wait for the first report.
    if (health === "starting") report();
  }
  const checks = { latest, untilResult: leaving("starting") };
  const checked = untilFirstResult(preparation, checks, options.signal);
  const container = await whileReporting(deps, report, checked);
  if (!container.isRunning || container.health !== "unhealthy") return container;
  const untilChanged = leaving("starting", "unhealthy");
  const start = { task, clock, logger, output: container.healthOutput, untilChanged };
  return (await tolerateUnhealthyStart(start, options)) ?? container;
}

/** The Engine's own checks of a container. */
interface EngineChecks extends Pick<WatchedContainer, "latest"> {
  /** Resolves when the container is healthy or unhealthy, or has ended. */
  readonly untilResult: (signal: AbortSignal) => Promise<Container>;
}

/**
 * Waits for the Engine's result. For a Compose service, also runs the health check itself, and
 * resolves as soon as that passes. The Engine alone decides whether the container is unhealthy.
 */
function untilFirstResult(
  preparation: PrepareContext,
  { latest, untilResult }: EngineChecks,
  step: AbortSignal,
): Promise<Container> {
  const { task, deps } = preparation;
  // With `start_interval`, the user has chosen how often the check runs.
  const hasOwnInterval = (task.spec.container.healthCheck?.startIntervalMs ?? 0) > 0;
  if (!followsCompose(task.service) || hasOwnInterval) return untilResult(step);
  return withScope(step, ({ signal }) => {
    const result = untilResult(signal);
    const early = checkEarly(
      () => runHealthCheck(preparation, latest(), signal),
      deps.clock,
      signal,
    );
    return Promise.race([
      result,
      early.then((hasPassed) => (hasPassed ? latest() : undefined) ?? result),
    ]);
  });
}

/**
 * Runs the health check once. The Engine cannot kill a command, so this waits for a hanging check
 * rather than starting a second one.
 */
async function runHealthCheck(
  { task, deps: { engine, clock, pauses } }: PrepareContext,
  container: Container | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  if (container?.healthCheck === undefined || !container.isRunning) return false;
  // Database images prepare an empty volume with a temporary server. It passes their usual checks,
  // but has no open port.
  if (container.exposesTcp && !(await readTcpSockets(container.pid)).some(isPublicListener)) {
    return false;
  }
  const { argv, timeoutMs } = container.healthCheck;
  const { execInContainer } = await import("../access/exec.ts");
  const streams = { tty: false, stdin: false, stdout: true, stderr: true };
  const exec = await execInContainer(
    { engine, clock, pauses, name: taskNameOf(task), signal },
    { ...streams, argv, env: [], user: "", dir: "", privileged: false },
    Readable.from([]),
  );
  const startMs = monotonicMs(clock);
  await finished(Readable.from(exec.output).resume());
  return (await exec.exitCode()) === 0 && monotonicMs(clock) - startMs <= timeoutMs;
}

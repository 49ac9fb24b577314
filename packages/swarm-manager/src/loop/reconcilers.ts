import type { Service, SwarmStore, View } from "@waggle/swarm-state";
import { type Reconciler, STACK_LABEL, WorkQueue } from "@waggle/swarm-state/internal";
import type { Clock } from "../clock.ts";
import type { Logger } from "../logger.ts";
import type { IssuerPort } from "../ports/issuer.ts";
import type { OffsitePort } from "../ports/offsite.ts";
import type { RequestPage } from "../ports/pages.ts";
import type { LeasePort, OpenData, OpenVolumes } from "../ports/volumes.ts";
import type { CallWebhook } from "../ports/webhook.ts";
import { SHOWN_ERROR_CHARS_MAX } from "../rules/limits.ts";
import type { NextTime } from "../rules/schedules/occurrences.ts";
import { membersOf } from "../rules/stack-members.ts";
import { FAILING_WORK_MAX } from "./limits.ts";

/** What the reconcilers of the leader may use. */
export interface LeaderContext {
  readonly store: SwarmStore;
  /**
   * The clock of the replicated state, in Unix milliseconds. It never goes back, so it can stay
   * ahead for years after one manager's clock was wrong.
   */
  readonly clock: Clock;
  /** For the times of schedules, and the validity of certificates. */
  readonly systemClock: Pick<Clock, "now">;
  readonly newId: () => string;
  readonly logger: Logger;
  readonly issuer?: IssuerPort | undefined;
  readonly nextTime?: NextTime | undefined;
  readonly callWebhook?: CallWebhook | undefined;
  /** Reaches the bucket of off-site backups. Default: this manager makes none. */
  readonly offsite?: OffsitePort | undefined;
  readonly openVolumes?: OpenVolumes | undefined;
  readonly openData?: OpenData | undefined;
  readonly requestPage?: RequestPage | undefined;
  readonly leases?: LeasePort | undefined;
}

/** What a user asks about: one service and its stack, or a stack and all its services. */
export interface ExplainSubject {
  readonly stack: string | undefined;
  readonly services: readonly Service[];
}

/**
 * A reconciler that runs on the leader. Each leadership gets a new one, which continues from the
 * state.
 */
export interface LeaderReconciler extends Reconciler {
  /** For logs and metrics. */
  readonly name: string;
  /** The work for a key. Completes the sentence "The leader cannot …". */
  describe(key: string, view: View): string;
  /**
   * Whether `explain` shows a failure of the key for this subject. It shows all failures for
   * managers.
   */
  concerns?(key: string, subject: ExplainSubject, view: View): boolean;
}

/** Background work of the leader whose last attempt has failed. The leader tries it again. */
export interface FailingWork {
  /** The reconciler's name, such as `stacks`. */
  readonly reconciler: string;
  /** The work queue key, such as the name of a stack. */
  readonly key: string;
  /** Completes the sentence "The leader cannot …". */
  readonly work: string;
  /** The code of the last error, or else the name of its class. */
  readonly code: string;
  readonly message: string;
  /** Failed attempts in a row. */
  readonly count: number;
  /** The end of the last attempt, in Unix milliseconds. */
  readonly atMs: number;
}

/** Selects the work for one service or stack. Default: all work. */
export interface WorkSelection {
  readonly serviceId?: string | undefined;
  readonly stack?: string | undefined;
}

export interface RunningReconcilers {
  /** Lists failing work: at most {@link FAILING_WORK_MAX} for each reconciler, the oldest first. */
  failingWork(selection?: WorkSelection): FailingWork[];
  stop(): void;
}

/** Gives each reconciler a work queue of its own, so that none can delay another. */
export function startReconcilers(
  reconcilers: readonly LeaderReconciler[],
  { store, clock, logger }: Pick<LeaderContext, "store" | "clock" | "logger">,
): RunningReconcilers {
  const running = reconcilers.map((reconciler) => ({
    reconciler,
    queue: new WorkQueue(reconciler, {
      store,
      clock,
      onFailure: ({ key, error, count }) =>
        logger.warn(
          { reconciler: reconciler.name, key, count, error },
          `could not ${reconciler.describe(key, store.view())}; trying again`,
        ),
    }),
  }));
  return {
    failingWork(selection = {}) {
      const view = store.view();
      const subject = subjectOf(view, selection);
      return running.flatMap(({ reconciler, queue }) =>
        queue.failures
          .filter(({ key }) => subject === undefined || reconciler.concerns?.(key, subject, view))
          .slice(0, FAILING_WORK_MAX)
          .map(({ error, ...failure }) => ({
            ...failure,
            ...factsOf(error),
            reconciler: reconciler.name,
            work: reconciler.describe(failure.key, view),
          })),
      );
    },
    stop: () => running.forEach(({ queue }) => void queue.stop()),
  };
}

function subjectOf(view: View, { serviceId, stack }: WorkSelection): ExplainSubject | undefined {
  if (stack !== undefined) return { stack, services: membersOf(view, "service", stack) };
  if (serviceId === undefined) return undefined;
  const service = view.get("service", serviceId);
  return { stack: service?.spec.labels[STACK_LABEL], services: service ? [service] : [] };
}

function factsOf(thrown: unknown): Pick<FailingWork, "code" | "message"> {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  const code = "code" in error && typeof error.code === "string" ? error.code : error.name;
  return { code, message: error.message.slice(0, SHOWN_ERROR_CHARS_MAX) };
}

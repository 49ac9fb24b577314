import type { Service, TaskSpec } from "@waggle/swarm-state";
import { openRunOf } from "@waggle/swarm-state/internal";
import { RUN_RESTARTS_MAX } from "./limits.ts";

const TIME_VARIABLE = "WAGGLE_SCHEDULED_TIME";

/** The tasks of a run share one object, so that the store checks and logs it once. */
const specs = new WeakMap<Service, TaskSpec>();

/**
 * The spec for a new task of the service. In a run of a scheduled job, it has the run's time and a
 * limit of restarts.
 */
export function taskSpecOf(service: Service): TaskSpec {
  const { task } = service.spec;
  const run = openRunOf(service);
  if (run === undefined) return task;
  const known = specs.get(service);
  if (known !== undefined) return known;
  const { container, restart } = task;
  // eslint-disable-next-line no-restricted-globals -- it formats a stored time, and reads no clock
  const time = new Date(run.scheduledAtMs ?? run.startedAtMs).toISOString().replace(/\.\d+/, "");
  const env = container.env.filter((entry) => entry.split("=", 1)[0] !== TIME_VARIABLE);
  const spec = {
    ...task,
    container: { ...container, env: [...env, `${TIME_VARIABLE}=${time}`] },
    restart: restart.maxAttempts > 0 ? restart : { ...restart, maxAttempts: RUN_RESTARTS_MAX },
  };
  specs.set(service, spec);
  return spec;
}

import type { Mount, Task } from "@waggle/swarm-state";
import { unsupported } from "../../internal/failures.ts";

interface Feature {
  /** Minor version of the Engine's API: 42 means 1.42. */
  readonly since: number;
  readonly name: string;
  readonly isUsed: (task: Task) => boolean;
}

const hasMount = (matches: (mount: Mount) => unknown) => (task: Task) =>
  (task.spec.container.mounts ?? []).some((mount) => matches(mount) === true);

/** Features that older Engines would silently ignore. */
const features: readonly Feature[] = [
  {
    since: 42,
    name: "creating the source of a bind mount",
    isUsed: hasMount(({ bind }) => bind?.createMountpoint),
  },
  {
    since: 44,
    name: "the start interval of health checks",
    isUsed: ({ spec }) => (spec.container.healthCheck?.startIntervalMs ?? 0) > 0,
  },
  {
    since: 44,
    name: "the read-only options of bind mounts",
    isUsed: hasMount(
      ({ bind }) => bind?.readOnlyNonRecursive === true || bind?.readOnlyForceRecursive === true,
    ),
  },
  { since: 48, name: "mounting an image", isUsed: hasMount(({ type }) => type === "image") },
];

/** @throws ExecutorError `spec-unsupported` if the node's Engine is too old for the task. */
export function checkEngineVersion(task: Task, apiMinor: number): void {
  const missing = features.find(({ since, isUsed }) => apiMinor < since && isUsed(task));
  if (missing === undefined) return;
  throw unsupported(
    `the Docker Engine of this node (API 1.${apiMinor}) does not support ${missing.name}, which needs API 1.${missing.since}`,
  );
}

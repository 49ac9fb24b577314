import type { ContainerSpec, Device, HealthCheck, Mount } from "@waggle/swarm-state";
import { bundlesOf, executorFor } from "@waggle/swarm-state/internal";
import { invalid } from "../../errors.ts";
import { isImageReference, validateDuration } from "./values.ts";

const TMPFS_OPTION = /^(?:(?:no)?(?:exec|suid|dev|atime)|(?:uid|gid|nr_inodes)=\d+)$/;

/**
 * Checks a container spec on its own.
 * @throws ControlError `invalid-argument` with Docker's text.
 */
export function validateContainer(container: ContainerSpec): void {
  const { image, env, stopGracePeriodMs, mounts = [], healthCheck } = container;
  if (image === "") {
    throw invalid(
      'ContainerSpec: image reference must be provided: a container image, or "process" to run a command without one',
    );
  }
  if (!isImageReference(image)) {
    throw invalid(`ContainerSpec: ${JSON.stringify(image)} is not a valid repository/tag`);
  }
  if (env.some((entry) => entry === "" || entry.startsWith("="))) {
    throw invalid("ContainerSpec: an environment variable needs a name");
  }
  validateDuration("stop-grace-period", stopGracePeriodMs);
  validateMounts(mounts);
  for (const device of container.devices ?? []) validateDevice(device);
  validateBundles(container);
  if (healthCheck !== undefined) validateHealthCheck(healthCheck);
}

function validateMounts(mounts: readonly Mount[]): void {
  const targets = new Set<string>();
  for (const { type, source, target, tmpfs } of mounts) {
    if (target === "") throw invalid("ContainerSpec: a mount needs a target");
    if (targets.has(target)) throw invalid(`ContainerSpec: duplicate mount point: ${target}`);
    targets.add(target);
    if (type === "bind" && !source.startsWith("/")) {
      throw invalid(`invalid bind mount source, must be an absolute path: ${source}`);
    }
    if (type === "tmpfs" && source !== "") {
      throw invalid(`ContainerSpec: a tmpfs mount has no source, but ${target} names ${source}`);
    }
    const option = tmpfs?.options?.find((each) => !TMPFS_OPTION.test(each));
    if (option !== undefined) {
      throw invalid(
        `ContainerSpec: ${JSON.stringify(option)} is not an option of a tmpfs: use exec, suid, dev, atime, each also with "no", or uid, gid and nr_inodes with a number`,
      );
    }
  }
}

function validateDevice({ source, target, permissions }: Device): void {
  if (!source.startsWith("/") || !(target || source).startsWith("/")) {
    throw invalid(`ContainerSpec: the paths of device ${JSON.stringify(source)} must be absolute`);
  }
  if (!/^[rwm]{0,3}$/.test(permissions)) {
    throw invalid(`ContainerSpec: the permissions of device ${source} must be some of r, w and m`);
  }
}

function validateBundles(container: ContainerSpec): void {
  if (container.bundle !== undefined && executorFor(container.image) !== "process") {
    throw invalid(
      'ContainerSpec: Bundle is only for image "process": give a container a mount of type bundle',
    );
  }
  const wrong = bundlesOf(container).find((digest) => !/^sha256:[\da-f]{64}$/.test(digest));
  if (wrong !== undefined) {
    throw invalid(
      `ContainerSpec: a bundle is named by its digest, "sha256:" and 64 hexadecimal digits, not ${JSON.stringify(wrong)}`,
    );
  }
}

function validateHealthCheck(check: HealthCheck): void {
  const durations = {
    Interval: check.intervalMs,
    Timeout: check.timeoutMs,
    StartPeriod: check.startPeriodMs,
    StartInterval: check.startIntervalMs,
  };
  for (const [name, durationMs] of Object.entries(durations)) {
    if (durationMs !== 0 && durationMs < 1) {
      throw invalid(`ContainerSpec: ${name} in HealthConfig cannot be less than 1ms`);
    }
  }
  if (check.retries < 0) {
    throw invalid("ContainerSpec: Retries in HealthConfig cannot be negative");
  }
}

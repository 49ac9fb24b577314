import type { HazardJson } from "@waggle/client";

/**
 * Why a deployment did not succeed. It is always safe to deploy again.
 *
 * | code | meaning | did a service change? |
 * | --- | --- | --- |
 * | `source-failed` | an image or a folder could not be built, packed or uploaded | no |
 * | `fill-failed` | a folder could not be copied into its new volume | no |
 * | `conflict` | another deployment has changed which folders are volumes, or the image of a service with data | no |
 * | `declined` | `confirm` refused the plan | no |
 * | `hazard` | a harmful step was not accepted; `hazards` has its code and message | no |
 * | `aborted` | the signal was aborted; the managers complete a revision that was submitted | after the event `submitted` |
 * | `lost` | the progress cannot be read; the managers complete a revision that was submitted | after the event `submitted` |
 * | `replaced` | a later revision replaced this one before it was complete | maybe |
 * | `rolled-back` | a service failed, and the stack is back at an earlier revision | yes, and back |
 * | `failed` | a service failed, and there was no rollback, or the rollback did not complete | maybe |
 * | `unhealthy` | the revision is deployed, but a service is not ready | maybe |
 */
export type DeployErrorCode =
  | "source-failed"
  | "fill-failed"
  | "conflict"
  | "declined"
  | "hazard"
  | "aborted"
  | "lost"
  | "replaced"
  | "rolled-back"
  | "failed"
  | "unhealthy";

const brand = Symbol.for("@waggle/deploy.DeployError");

/**
 * A deployment did not succeed. A failed request is a `ClientError` instead, and an invalid project
 * a `ComposeError`.
 */
export class DeployError extends Error {
  override readonly name = "DeployError";
  readonly code: DeployErrorCode;
  /** The hazards that were not accepted. Empty unless `code` is `hazard`. */
  readonly hazards: readonly HazardJson[];

  constructor(
    code: DeployErrorCode,
    message: string,
    options?: ErrorOptions & { readonly hazards?: readonly HazardJson[] },
  ) {
    super(message, options);
    this.code = code;
    this.hazards = options?.hazards ?? [];
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Whether `value` is a {@link DeployError}. Works across several copies of this package. */
export function isDeployError(value: unknown): value is DeployError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

/** The error for a signal that is aborted before the submission. */
export function aborted(): DeployError {
  return new DeployError("aborted", "interrupted. No service was changed.");
}

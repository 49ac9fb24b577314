import type { HazardJson, StackPlanJson } from "@waggle/client";
import type { DeployEvent } from "./events.ts";

/** The options that a deployment and a rollback share. */
export interface ApplyOptions {
  /**
   * Receives progress events. It must not throw, except for `translated`, where an error ends the
   * deployment before any build.
   */
  readonly onEvent?: ((event: DeployEvent) => void) | undefined;
  /**
   * Called for confirmation before a plan with changes is applied, and always with `force`.
   * Default: every plan is applied. It accepts no hazard.
   */
  readonly confirm?: ((plan: StackPlanJson) => boolean | Promise<boolean>) | undefined;
  /** The codes of the hazards to accept, such as `older-commit`. Default: none. */
  readonly accept?: readonly string[] | undefined;
  /**
   * Called for each hazard whose code is not in `accept`. Default: such a hazard ends the
   * deployment with the error `hazard`, and nothing changes.
   */
  readonly confirmHazard?: ((hazard: HazardJson) => boolean | Promise<boolean>) | undefined;
  /**
   * Called before `confirmHazard` if an edit of the project removes the hazard, with a question
   * such as "Add .env to .dockerignore, and go on?". Default: no file is edited.
   */
  readonly confirmRemedy?: ((question: string) => boolean | Promise<boolean>) | undefined;
  /** Aborts builds, uploads and waiting. The managers complete a revision that was submitted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The variables for `docker`, its credentials, and the cache of digests. Default: `process.env`.
   */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Builds and plans, but uploads and changes nothing. Default: false. */
  readonly dryRun?: boolean | undefined;
  /**
   * Resolves when the revision is submitted, instead of when all services are ready. Default:
   * false.
   */
  readonly detach?: boolean | undefined;
  /**
   * Replaces a deployment in progress and stops its running jobs, instead of waiting for it.
   * Default: false.
   */
  readonly force?: boolean | undefined;
}

/** The options of {@link deployProject}. */
export interface DeployOptions extends ApplyOptions {
  /**
   * Describes the revision in its history. It is cut to one line of 200 characters. Default: the
   * subject of the Git commit.
   */
  readonly message?: string | undefined;
  /**
   * The services, such as `db`, that get the newest image of their tag, or of their build's base,
   * although they have data or `pull_policy: missing`. `true` means all. Default: none.
   */
  readonly pull?: boolean | readonly string[] | undefined;
  /**
   * Also sends the logins for public images, for example because their registry limits anonymous
   * pulls. Default: false.
   */
  readonly withRegistryAuth?: boolean | undefined;
  /** What the managers do when a service fails. Default: `rollback`. */
  readonly onFailure?: "rollback" | "stop" | undefined;
  /** How long each service may take to become ready. Default: that of the managers. */
  readonly timeoutMs?: number | undefined;
  /**
   * Skips the recovery point before the deployment. By default, one is taken of each volume that
   * keeps recovery points.
   */
  readonly withoutPoint?: boolean | undefined;
}

/** The options of {@link rollBackStack}. */
export interface RollbackOptions extends ApplyOptions {
  /** The revision to return to. Default: the last good one before the current one. */
  readonly revision?: number | undefined;
  /**
   * Also restores the volumes to their latest state under that revision. `confirm` is then always
   * called. Default: false.
   */
  readonly withData?: boolean | undefined;
  /**
   * With `withData`: the ids or names of recovery points from `volume history` to restore, instead
   * of the latest state under that revision.
   */
  readonly points?: readonly string[] | undefined;
}

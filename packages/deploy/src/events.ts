import type {
  ClientError,
  FindingJson,
  HazardJson,
  PinnedVolumeJson,
  RevisionSourceJson,
  StackPlanJson,
  StackServiceStatusJson,
  VolumeNodeJson,
} from "@waggle/client";
import type { Notice } from "@waggle/compose";
import type { FolderVolume } from "@waggle/compose/stack";

/** A new volume to be seeded with the files of a project folder. */
export interface VolumeFill {
  readonly folder: FolderVolume;
  readonly node: Pick<VolumeNodeJson, "ID" | "Hostname">;
  /** The size of the files. */
  readonly bytes: number;
}

/** What a deployment does with the folders of the project that are volumes. */
export interface FolderPlan {
  readonly fills: readonly VolumeFill[];
}

/**
 * The progress of a deployment, roughly in this order. A `source` is an image or a folder, named
 * after the first service that uses it. Texts can come from other machines, and can contain control
 * characters. Later releases may add types.
 */
export type DeployEvent =
  /** The swarm can run the project. `notices` name what will differ from Compose. */
  | { readonly type: "translated"; readonly notices: readonly Notice[] }
  /** A build has begun, in the Docker Engine of this machine or in that of the manager. */
  | { readonly type: "building"; readonly source: string; readonly onManager: boolean }
  /** The latest line of a build, at most every 2 s. */
  | { readonly type: "build-progress"; readonly source: string; readonly line: string }
  /** The end of the output of a failed build. The error follows. */
  | { readonly type: "build-failed"; readonly source: string; readonly output: string }
  /** The upload of a layer has begun. */
  | { readonly type: "uploading"; readonly source: string; readonly bytes: number }
  /**
   * Upload progress of a layer, at most every 2 s. Bytes are counted as the Engine or the folder
   * gives them, before deduplication.
   */
  | {
      readonly type: "upload-progress";
      readonly source: string;
      readonly bytes: number;
      readonly doneBytes: number;
    }
  /** The registry of an image is slow or away. It is asked again after the pause. */
  | {
      readonly type: "registry-retry";
      readonly image: string;
      readonly reason: string;
      readonly pauseMs: number;
    }
  /** The managers have begun to copy an image that needs a login from its registry. */
  | { readonly type: "copying"; readonly image: string }
  /**
   * A fact about a source or a folder that the user should know, such as files that are left out.
   */
  | { readonly type: "notice"; readonly subject: string; readonly message: string }
  /**
   * Another deployment of the stack is in progress. The next `service` events are about that one.
   */
  | { readonly type: "waiting"; readonly revision: number }
  /**
   * The managers have computed what will change. `revisionSource` has the commit and message that a
   * new revision gets.
   */
  | {
      readonly type: "planned";
      readonly plan: StackPlanJson;
      readonly revisionSource?: RevisionSourceJson | undefined;
    }
  /** The folders are checked against the plan. */
  | { readonly type: "data-planned"; readonly plan: StackPlanJson; readonly folders: FolderPlan }
  /** A warning about the plan, a volume's import, or the search for secret files. */
  | { readonly type: "warning"; readonly message: string }
  /** A step would do harm. `isAccepted`: the option `accept` has its code. */
  | { readonly type: "hazard"; readonly hazard: HazardJson; readonly isAccepted: boolean }
  /** The upload of a folder into its volume has begun. */
  | { readonly type: "filling"; readonly fill: VolumeFill }
  /** How much of that folder is sent, at most every 2 s. */
  | { readonly type: "fill-progress"; readonly fill: VolumeFill; readonly sentBytes: number }
  /**
   * The managers are completing the import of a volume. Its `Move` has the phase, which can repeat.
   */
  | { readonly type: "importing"; readonly volume: PinnedVolumeJson }
  /** Another revision was submitted after the plan was made. A new plan follows. */
  | { readonly type: "overtaken"; readonly revision: number }
  /** The managers have stored the revision. They complete it even if this program exits. */
  | { readonly type: "submitted"; readonly revision: number }
  /**
   * The state or the message of a service has changed. A service that is ready all the time has no
   * event, and a crash loop does not repeat its events.
   */
  | { readonly type: "service"; readonly service: StackServiceStatusJson }
  /**
   * No service has changed for 10 s, and the managers know these problems. Each is reported once.
   */
  | { readonly type: "stalled"; readonly findings: readonly FindingJson[] }
  /**
   * The first new task of a service has failed. The deployment continues, and may still succeed.
   */
  | { readonly type: "task-failed"; readonly service: string; readonly message: string }
  /** A service has failed, and with it the revision. */
  | { readonly type: "service-failed"; readonly service: string; readonly message: string }
  /**
   * The last log lines of the task, after `task-failed` or `service-failed`. Left out if the
   * service has had this event with the same lines. Secret values are masked. `problem` is the
   * reason if they could not all be read.
   */
  | {
      readonly type: "task-output";
      readonly lines: readonly string[];
      readonly problem: string | undefined;
    }
  /** The managers are returning the stack to this earlier revision. */
  | { readonly type: "rolling-back"; readonly revision: number }
  /**
   * The swarm has no leader, or the manager does not respond. The request is retried for up to
   * 60 s.
   */
  | { readonly type: "retrying"; readonly error: ClientError };

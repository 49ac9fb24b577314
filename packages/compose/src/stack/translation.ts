import type { HazardJson, PinnedVolumeJson, ServiceSpecJson, StackSpecJson } from "@waggle/client";
import type { Notice } from "../errors.ts";
import type { Build } from "../model/build.ts";

/**
 * An image, build or folder that must reach the nodes before a stack can run. `name` is that of its
 * first user, such as `shop_api`.
 */
export type Source =
  | {
      readonly kind: "build";
      readonly name: string;
      readonly build: Build;
      /** The name that the file gives to the result. */
      readonly image?: string | undefined;
      /**
       * The names under which other builds can use the result: names of images, and `service:KEY`.
       */
      readonly aliases?: readonly string[] | undefined;
      readonly platform?: string | undefined;
      /** Decides whether `image` is pulled instead. */
      readonly pullPolicy?: string | undefined;
    }
  | {
      readonly kind: "image";
      readonly name: string;
      readonly image: string;
      readonly platform?: string | undefined;
      readonly pullPolicy?: string | undefined;
    }
  | {
      readonly kind: "folder";
      readonly name: string;
      readonly path: string;
      /**
       * Absent for the `build` of a process. A mounted folder is sent whole, whatever its
       * `.dockerignore` says.
       */
      readonly mounted?:
        | {
            /**
             * Relative paths of folders in it that are volumes or missing mount points. They are
             * sent as empty folders.
             */
            readonly volumes: readonly string[];
            /** Whether files that others may not read keep their owner and mode. */
            readonly keepsOwners: boolean;
            /** Whether the folder does not exist. It is then sent as an empty one. */
            readonly isMissing?: boolean | undefined;
          }
        | undefined;
    };

/**
 * The deployed services and volumes of a stack. They show how earlier deployments stored the
 * project's folders.
 */
export interface DeployedResources {
  /** The services of the stack. */
  readonly services: readonly ServiceSpecJson[];
  /** The volumes of the swarm. They outlive their services. */
  readonly volumes: readonly Pick<PinnedVolumeJson, "Name" | "Node" | "Since">[];
}

/** What Git knows of a folder or file. Names are relative to it. A single file has the name "". */
export interface GitFiles {
  readonly tracked: readonly string[];
  /** What Git neither tracks nor ignores. */
  readonly untracked: readonly string[];
  /** The ignored files and folders. May be left empty if nothing is tracked. */
  readonly ignored: readonly string[];
  /** Whether Git would ignore a new file in the folder, whatever its name. */
  readonly ignoresNewFiles: boolean;
}

/** The options of `translateProject`. */
export interface TranslateOptions {
  /**
   * Asks Git about a mounted path. Resolves to `undefined` outside a repository. Default: Git is
   * not asked, so any file may be code or data.
   */
  readonly listGitFiles?: ((path: string) => Promise<GitFiles | undefined>) | undefined;
}

/** A folder of the project that is a volume in the swarm. */
export interface FolderVolume {
  /** The volume name, such as `shop_data-1a2b3c`. */
  readonly name: string;
  /** The absolute local path. The folder may not exist. */
  readonly path: string;
  /** Present if the path is a single file: its name, which is the only one in the volume. */
  readonly file?: string | undefined;
  /** The path as shown in messages, such as `./data`. */
  readonly shown: string;
  /** Whether the swarm does not know the volume yet. */
  readonly isNew: boolean;
  /**
   * Whether the volume gets the files of the folder instead of starting empty. The caller imports
   * them before it deploys.
   */
  readonly isFilled: boolean;
  /**
   * Present if the folder has changed, and `x-folders` does not call it data. The hazard applies
   * unless the caller fills the volume anew.
   */
  readonly changeHazard?: HazardJson | undefined;
}

/** An item of `volumes_from`. The services have names such as `shop_api`. */
export interface VolumesFrom {
  readonly service: string;
  readonly from: string;
  /** Adds the item's key and line to a message. */
  readonly describe: (text: string) => Notice;
}

/** A project as a stack, except for the final names of its images and folders. */
export interface Translation {
  /**
   * What a stack does differently from Compose. The notices of the project itself are not repeated.
   */
  readonly notices: readonly Notice[];
  /** The harmful steps that a deployment of this stack takes. */
  readonly hazards: readonly HazardJson[];
  /** The images and folders that the stack needs, without duplicates. */
  readonly sources: readonly Source[];
  /** The folders that are volumes. */
  readonly volumes: readonly FolderVolume[];
  /**
   * The services that get the mounts of others. They do not get a `VOLUME` of an image, so the
   * caller checks that the images have none without a mount.
   */
  readonly volumesFrom: readonly VolumesFrom[];
  /**
   * Finds the line that a refusal of the managers is about, such as one for size. `undefined` if it
   * names no part of the project.
   */
  readonly locateRefusal: (message: string) => Notice | undefined;
  /**
   * Completes the stack.
   * @param references - For each source: the name of its image, or the digest of a folder's bundle.
   * @throws TypeError if a source has no reference.
   */
  readonly toSpec: (references: ReadonlyMap<Source, string>) => StackSpecJson;
}

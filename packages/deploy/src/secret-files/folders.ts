// Which folders of a project are sent, and which of their files are certain to be shipped.
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Source } from "@waggle/compose/stack";
import { ignoreAbsence } from "../absence.ts";
import { isCoveredBy } from "../artifacts/dockerignore.ts";
import { isNeverPacked } from "../bundles.ts";
import { isRemote } from "../images/build-plan.ts";
import { readDockerfile } from "../images/build-with-engine.ts";
import { copiedPathsOf, shippedPathsOf } from "../images/dockerfile-images.ts";
import type { BuildSource } from "../images/engines.ts";
import type { SecretFile } from "./search.ts";

/** A local folder whose files go into an image, a bundle or a volume. */
export interface SentFolder {
  /** The source or volume that gets the files. */
  readonly subject: string;
  readonly path: string;
  /** Completes "these secret files would". */
  readonly fate: string;
  /** The `.dockerignore` that applies, if one can. It need not exist. */
  readonly ignoreFile?: string;
  readonly isSent: (file: SecretFile) => boolean | Promise<boolean>;
}

/** A local context of a build. `isSent` tells only what is certain before the build. */
export interface BuildContext extends SentFolder {
  readonly ignoreFile: string;
  /** Whether any stage of the Dockerfile copies or mounts the file. */
  readonly isRead: (file: SecretFile) => boolean;
}

/** @param project - The folder of the project. */
export function bundleOf(
  { name: subject, path, mounted }: Source & { kind: "folder" },
  project: string,
): SentFolder {
  const isPacked = ({ name, isInProject }: SecretFile): boolean =>
    !isInProject &&
    !name.split("/").some(isNeverPacked) &&
    !mounted?.volumes.some((volume) => name.startsWith(`${volume}/`));
  const bundle = { subject, path, fate: "enter the bundle, which is not encrypted" };
  if (mounted === undefined) {
    return { ...bundle, ignoreFile: join(path, ".dockerignore"), isSent: isPacked };
  }
  // A private key is usually the reason for a mount, unless that has the whole project.
  const hasProject = `${project}/`.startsWith(`${path}/`);
  return { ...bundle, isSent: (file) => isPacked(file) && (hasProject || file.isKey !== true) };
}

/** @param isOnManager - Whether a manager would build it, and so get the whole context. */
export async function contextsOf(
  { name: subject, build }: BuildSource,
  isOnManager: () => boolean | Promise<boolean>,
): Promise<BuildContext[]> {
  // The builder reports a missing Dockerfile.
  const local = isRemote(build.context)
    ? undefined
    : await readDockerfile(build).catch(ignoreAbsence);
  const ownIgnoreFile = [local?.ignoreFile].find((file) => file && existsSync(file));
  const contexts = Object.entries({ "": build.context, ...build.additional_contexts });
  return contexts
    .filter(([, path]) => !isRemote(path))
    .map(([key, path]) => {
      const copied = copiedPathsOf(local?.dockerfile ?? "", key);
      const shipped = shippedPathsOf(local?.dockerfile ?? "", key, build.target);
      return {
        subject,
        path,
        fate: "be sent with the build",
        ignoreFile: (key === "" ? ownIgnoreFile : undefined) ?? join(path, ".dockerignore"),
        // A key of the swarm must not be on the disk of a manager even for a moment.
        isSent: ({ name, isOwn = false }) => isCoveredBy(shipped, name) || (isOwn && isOnManager()),
        isRead: ({ name }) => isCoveredBy(copied, name),
      };
    });
}

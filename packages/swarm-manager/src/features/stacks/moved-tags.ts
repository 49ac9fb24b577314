import type { RevisionSpec, ServiceSpec, View } from "@waggle/swarm-state";
import { IMAGE_LABEL, storedImageDigest } from "@waggle/swarm-state/internal";
import { isJob } from "../../control/methods/service.ts";
import { ownVolumesOf } from "../../planner/volumes/own-data.ts";

/**
 * Names an image for users, such as `the image postgres:16`. Its name in the managers' image store
 * would mean nothing to them.
 */
export function imageName({ labels, task }: ServiceSpec): string {
  const [name = ""] = (labels[IMAGE_LABEL] ?? task.container.image).split("@");
  const isUploaded = storedImageDigest(task.container.image) !== undefined;
  return isUploaded && !(IMAGE_LABEL in labels) ? "the uploaded image" : `the image ${name}`;
}

/** The tag that both specs name, if it stands for different images in them. */
export function movedTag(old: ServiceSpec, next: ServiceSpec): string | undefined {
  const [before, digestBefore] = partsOf(old);
  const [tag, digest] = partsOf(next);
  const isKnown = digest !== undefined && digestBefore !== undefined;
  return isKnown && tag === before && digest !== digestBefore ? tag : undefined;
}

/**
 * Warns about tags that now point to another image. A new major version of a database may convert
 * its files, or refuse them.
 */
export function movedTagWarnings(view: View, { services }: RevisionSpec): string[] {
  return services.flatMap(({ spec }) => {
    const old = view.byName("service", spec.name)?.spec;
    const tag = old && movedTag(old, spec);
    const mounted = (spec.task.container.mounts ?? [])
      .filter(({ type, readOnly }) => (type === "volume" || type === "bind") && !readOnly)
      .map(({ target }) => target);
    const ofImage = ownVolumesOf(view, spec.name, 1).flatMap(
      ({ replica }) => replica?.target ?? [],
    );
    const places = [...new Set([...mounted, ...ofImage])];
    if (tag === undefined || places.length === 0 || isJob(spec)) return [];
    return `The tag ${tag} has moved, so ${spec.name} gets another image, perhaps a new version. It has data in ${places.join(", ")}. A rollback does not undo what that image does with them. To keep the current image, set pull_policy: missing.`;
  });
}

/**
 * Splits an image into tag and digest. A name in the managers' image store has no tag, and a digest
 * in the file is the user's choice.
 */
function partsOf({ labels, task }: ServiceSpec): readonly [string, string?] {
  const { image } = task.container;
  const [name = "", digest] = image.split("@");
  const tag = /:[^/]*$/.test(name) ? name : `${name}:latest`;
  const isChosen = labels[IMAGE_LABEL]?.includes("@") === true;
  const hasTag = digest !== undefined && !isChosen && storedImageDigest(image) === undefined;
  return hasTag ? [tag, digest] : [tag];
}

// A volume outlives its services, and so must the knowledge of which image has written it.
// Otherwise a stack that is removed and deployed again would get the newest image of each tag.
import type { LastImage, Stack, Transaction } from "@waggle/swarm-state";
import { volumeNamed } from "@waggle/swarm-state";
import {
  BASE_IMAGE_LABEL,
  imageRepository,
  SHORT_TEXT_MAX,
  storedImageDigest,
  swarmStateVersion,
} from "@waggle/swarm-state/internal";
import { isJob } from "../../../control/methods/service.ts";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { contentOf } from "../../../rules/stack-members.ts";
import { LAST_IMAGES_MAX, STEPS_PER_TRANSACTION_MAX } from "../limits.ts";
import { dataLocationsOf } from "./data-locations.ts";

/**
 * Records the registry images of the stack's services, or the bases of their builds, in the pins of
 * their data. Returns whether it has written any; then more may be left.
 */
export function recordLastImages(tx: Transaction, { deployment }: Stack): boolean {
  if (swarmStateVersion(tx) < 21) return false;
  let writes = 0;
  for (const { name, users } of dataLocationsOf(tx, contentOf(tx, deployment))) {
    const volume = volumeNamed(tx, name);
    if (volume === undefined) continue;
    // A failed deployment has not given each service the spec of its revision.
    const current = users
      .flatMap(({ service }) => tx.byName("service", service.name)?.spec ?? [])
      .filter((spec) => !isJob(spec))
      .map(({ name: service, labels, task }) => ({
        service,
        image: labels[BASE_IMAGE_LABEL] ?? task.container.image,
      }))
      // Users can write the label.
      .filter(({ image }) => image.length <= SHORT_TEXT_MAX);
    const { lastImages: before = [] } = volume;
    const others = before.filter((old) => !current.some((each) => replaces(each, old)));
    const lastImages = [...current.filter(isFromRegistry), ...others].slice(0, LAST_IMAGES_MAX);
    if (deepEqual(lastImages, before)) continue;
    tx.update({ ...volume, lastImages: lastImages.length === 0 ? undefined : lastImages });
    if (++writes === STEPS_PER_TRANSACTION_MAX) break;
  }
  return writes > 0;
}

/** A service may have got another name, or another image. */
function replaces(next: LastImage, old: LastImage): boolean {
  return next.service === old.service || imageRepository(next.image) === imageRepository(old.image);
}

/** The managers delete an uploaded image with the last revision that has it. */
function isFromRegistry({ image }: LastImage): boolean {
  return image.includes("@") && storedImageDigest(image) === undefined;
}

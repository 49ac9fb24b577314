import {
  type ImageRequest,
  type Node,
  type Task,
  type View,
  volumeNamed,
} from "@waggle/swarm-state";
import {
  artifactsOf,
  bundlesOf,
  executorFor,
  imageRequestOf,
  withDeadline,
} from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler } from "../../../loop/reconcilers.ts";
import { consumersOf, isMountedBy } from "../../../planner/volumes/pins.ts";
import { offersVolumes } from "../../../rules/offers-volumes.ts";
import { usableCopyOf } from "../../../rules/standby.ts";
import { namedNode } from "../../../rules/format.ts";
import {
  STANDBY_CHECK_MS,
  STANDBY_IMAGE_MS_MAX,
  CONCURRENT_IMAGE_PRELOADS_MAX,
} from "../limits.ts";
import { noVolumes } from "../nodes.ts";

/**
 * How often the node of a standby is asked again to load the same images. For a tag without a
 * digest, it asks the registry each time.
 */
const IMAGE_PRELOAD_INTERVAL_MS = 3_600_000;

/**
 * Loads the images of a volume's tasks on the node of its standby copy. So a failover needs no
 * registry, and does not wait for a pull. A key is the name of a volume.
 */
export function createStandbyImageLoader({
  store,
  clock,
  openVolumes: open = noVolumes,
}: LeaderContext): LeaderReconciler {
  /**
   * Records for each volume which images were loaded where, and when. A cron job may delete unused
   * images, so that counts only for a while.
   */
  const loaded = new Map<string, { readonly what: string; readonly atMs: number }>();

  async function reconcile(name: string, signal: AbortSignal): Promise<number | undefined> {
    const view = store.view();
    const node = standbyNodeOf(view, name);
    if (node === undefined) {
      loaded.delete(name);
      return undefined;
    }
    const images = imagesOf(view, name);
    const what = [node.id, ...images.map(({ image }) => image)].join();
    const last = loaded.get(name);
    const isDue = last?.what !== what || clock.now() - last.atMs >= IMAGE_PRELOAD_INTERVAL_MS;
    if (isDue && node.status.state === "ready" && offersVolumes(node)) {
      const load = async (own: AbortSignal): Promise<void> => {
        for (const image of images) await open(node, own).copies.loadImage(image, () => undefined);
      };
      await withDeadline(clock, STANDBY_IMAGE_MS_MAX, load, signal);
      loaded.set(name, { what, atMs: clock.now() });
    }
    return clock.now() + STANDBY_CHECK_MS;
  }

  return {
    name: "standby-images",
    parallelMax: CONCURRENT_IMAGE_PRELOADS_MAX,
    retry: { minMs: STANDBY_CHECK_MS, maxMs: IMAGE_PRELOAD_INTERVAL_MS },
    describe: (name, view) =>
      `load the images for a failover of volume ${name} on node ${namedNode(view, standbyNodeOf(view, name)?.id ?? "").name}`,
    concerns: (name, { services }, view) => isMountedBy(view, name, services),
    allKeys: (view) => Array.from(view.listBy("volume", "state", "standby"), ({ name }) => name),
    // Every standby copy updates the volume object, and so triggers a check of its images.
    keysOf: ({ object }) =>
      object.kind === "volume" && object.standby !== undefined ? [object.name] : [],
    reconcile,
  };
}

/** Whether the node has a standby copy for which it loads the stored image with this digest. */
export function isStandbyImage(view: View, nodeId: string, digest: string): boolean {
  const hasImage = ({ spec: { container } }: Task): boolean =>
    artifactsOf(container).includes(digest) && !bundlesOf(container).includes(digest);
  return [...view.listBy("volume", "standby", nodeId)].some(
    ({ name }) =>
      standbyNodeOf(view, name)?.id === nodeId && containersOf(view, name).some(hasImage),
  );
}

function standbyNodeOf(view: View, name: string): Node | undefined {
  const volume = volumeNamed(view, name);
  const copy = volume?.standby?.settings && usableCopyOf(view, volume);
  return copy && view.get("node", copy.nodeId);
}

/** The tasks whose containers run with the volume. */
function containersOf(view: View, name: string): Task[] {
  return consumersOf(view, name).filter(
    (task) =>
      task.status.state === "running" && executorFor(task.spec.container.image) === "docker",
  );
}

function imagesOf(view: View, name: string): ImageRequest[] {
  const running = containersOf(view, name);
  const requests = new Map(running.map(imageRequestOf).map((request) => [request.image, request]));
  return [...requests.values()].sort((a, b) => a.image.localeCompare(b.image));
}

import { onAbort } from "@waggle/client/internal";
import type { Source } from "@waggle/compose/stack";
import { BlobLocks } from "./artifacts/blob-locks.ts";
import { openDigestCache } from "./artifacts/digest-cache.ts";
import type { ShipOptions } from "./artifacts/ship-context.ts";
import { aborted } from "./errors.ts";
import { createBuilders, type ImageShipContext } from "./images/engines.ts";
import type { ImageDetails } from "./images/image-details.ts";
import { resolveImage } from "./images/resolve-image.ts";
import { CONCURRENT_SOURCES_MAX } from "./limits.ts";
import { failureOf } from "./source-failure.ts";

/**
 * Makes the images and folders of a stack available to the nodes, and returns the reference of each
 * for the specs. The same content gives the same reference. The first failure ends all work; it
 * changes no service.
 */
export async function shipSources(
  sources: readonly Source[],
  options: ShipOptions & Partial<Pick<ImageShipContext, "bases" | "builds" | "guard">>,
  details?: ImageDetails,
): Promise<Map<Source, string>> {
  const stop = new AbortController();
  const stopListening = onAbort(options.signal, () => stop.abort(aborted()));
  const notices = new Set<string>();
  let asking = Promise.resolve();
  const shipment: ImageShipContext = {
    ...options,
    cache: await openDigestCache(options.env),
    locks: new BlobLocks(),
    builders: createBuilders(options),
    builds: options.builds ?? new Map<string, Promise<string>>(),
    lookups: new Map(),
    signal: stop.signal,
    notify: (subject, message) => {
      if (notices.has(subject + message)) return;
      notices.add(subject + message);
      options.emit({ type: "notice", subject, message });
    },
    // A terminal asks one question at a time, and none after a refusal.
    requireAccepted: (hazards) => (asking = asking.then(() => options.requireAccepted(hazards))),
  };
  const references = new Map<Source, string>();
  const work = async (queue: Source[]): Promise<void> => {
    for (let source = queue.shift(); source && !stop.signal.aborted; source = queue.shift()) {
      try {
        references.set(source, await ship(shipment, source));
      } catch (cause) {
        stop.abort(failureOf(source, cause));
      }
    }
  };
  // Asking a registry is mostly waiting, so it does not queue behind builds.
  const images = sources.filter(({ kind }) => kind === "image");
  const others = sources.filter(({ kind }) => kind !== "image");
  await Promise.all([
    ...Array.from({ length: 4 * CONCURRENT_SOURCES_MAX }, () => work(images)),
    ...Array.from({ length: CONCURRENT_SOURCES_MAX }, () => work(others)),
  ]);
  if (!stop.signal.aborted) {
    await details?.settleLogins(shipment).catch((cause: unknown) => stop.abort(cause));
  }
  stopListening();
  await Promise.all([shipment.builders.close(), shipment.cache.save()]);
  stop.signal.throwIfAborted();
  return references;
}

async function ship(shipment: ImageShipContext, source: Source): Promise<string> {
  switch (source.kind) {
    case "image":
      return resolveImage(shipment, source);
    case "build":
      return (await import("./images/ship-build.ts")).shipBuild(shipment, source);
    case "folder":
      return (await import("./bundles.ts")).shipFolder(shipment, source);
  }
}

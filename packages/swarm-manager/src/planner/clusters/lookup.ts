// Finds the application cluster that a service belongs to. A revision does not show the `VOLUME`s
// of its images. Their pins do, once the first tasks have started.
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { Annotations, RevisionSpec, Stack, View } from "@waggle/swarm-state";
import { findStack } from "../../rules/stack-members.ts";
import { ownVolumesOf } from "../volumes/own-data.ts";
import { recogniseClusters, seriesOf, type ServiceCluster } from "./recognise.ts";

/** The cached cluster detection for an immutable revision. */
interface Recognition {
  /** The clusters if every image had a `VOLUME`. Only the pins of their services matter. */
  readonly possible: readonly ServiceCluster[];
  /** The clusters, by the volumes of images that were known. */
  readonly known: Map<string, readonly ServiceCluster[]>;
}

const recognitions = new WeakMap<RevisionSpec, Recognition>();

export function clustersIn(view: View, content: RevisionSpec): ServiceCluster[] {
  return [
    ...new Set(content.services.flatMap(({ spec }) => clusterIn(view, content, spec.name) ?? [])),
  ];
}

/** The cluster that the service is in, by the latest revision of its stack. */
export function clusterOfService(view: View, service: Annotations): ServiceCluster | undefined {
  const content = latestContentOf(view, service);
  return content && clusterIn(view, content, service.name);
}

/** The numbered services that are a cluster with this one if their image has a `VOLUME`. */
export function possibleSeriesOf(content: RevisionSpec, name: string): readonly string[] {
  const names = withService(recognitionOf(content).possible, name)?.services;
  if (names === undefined) return [];
  const specs = content.services
    .map(({ spec }) => spec)
    .filter((spec) => names.includes(spec.name));
  const own = specs.filter((spec) => spec.name === name).map(seriesOf);
  const series = specs.filter((spec) => own.includes(seriesOf(spec)));
  return series.length > 2 ? series.map((spec) => spec.name) : [];
}

export function stackOf(view: View, { labels }: Annotations): Stack | undefined {
  return findStack(view, labels[STACK_LABEL] ?? "");
}

/** The latest revision of the service's stack. */
export function latestContentOf(view: View, service: Annotations): RevisionSpec | undefined {
  const stack = stackOf(view, service);
  return stack && view.get("revision", stack.deployment.revisionId)?.spec;
}

function clusterIn(view: View, content: RevisionSpec, name: string): ServiceCluster | undefined {
  const { possible, known } = recognitionOf(content);
  const pins = (withService(possible, name)?.services ?? []).flatMap((service) =>
    ownVolumesOf(view, service, 1).flatMap(({ replica }) => replica ?? []),
  );
  const clusters = known.getOrInsertComputed(JSON.stringify(pins), () => {
    const specs = new Map(content.services.map(({ spec }) => [spec.name, spec]));
    const containerOf = (service: string) => specs.get(service)?.task.container;
    const mounts = (service: string, path: string): boolean =>
      containerOf(service)?.mounts?.some(({ target }) => target === path) === true;
    const ofImages = pins.filter(({ service, target }) => !mounts(service, target));
    // A member that has not started yet has the volumes of the others with its image.
    return recogniseClusters(content.services, (service) =>
      ofImages
        .filter((pin) => containerOf(pin.service)?.image === containerOf(service)?.image)
        .flatMap(({ target }) => (mounts(service, target) ? [] : target)),
    );
  });
  return withService(clusters, name);
}

function recognitionOf(content: RevisionSpec): Recognition {
  return recognitions.getOrInsertComputed(content, ({ services }) => ({
    possible: recogniseClusters(services, () => ["/"]),
    known: new Map(),
  }));
}

function withService(
  clusters: readonly ServiceCluster[],
  name: string,
): ServiceCluster | undefined {
  return clusters.find(({ services }) => services.includes(name));
}

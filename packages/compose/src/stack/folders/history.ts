// What the paths of a project became in earlier deployments. The services and volumes of the swarm
// show that.
import { join, posix } from "node:path";
import type { MountJson, PortJson, ServiceSpecJson } from "@waggle/client";
import type { Project } from "../../model/project.ts";
import { escapeTemplate } from "../text.ts";
import type { DeployedResources } from "../translation.ts";
import {
  nameOfFileVolume,
  nameOfPath,
  pathWithin,
  displayPath,
  type RelativeMount,
} from "./paths.ts";

/**
 * On a service: the folders that it gets as files, as a JSON list. The digest of a bundle does not
 * name its folder.
 */
export const FOLDERS_LABEL = "waggle.folders";

/** On a service: those of its folders that held no file, as a JSON list. */
export const EMPTY_FOLDERS_LABEL = "waggle.empty-folders";

/** On a service: what the folders of its volumes held, as a JSON object. See `snapshots.ts`. */
export const SNAPSHOTS_LABEL = "waggle.folder-snapshots";

/** Looks up how the deployed stack mounts the project's paths. */
export class MountHistory {
  readonly #project: Project;
  readonly #deployed: DeployedResources;

  constructor(project: Project, deployed: DeployedResources = { services: [], volumes: [] }) {
    this.#project = project;
    this.#deployed = deployed;
  }

  /** The volume that the path has of its own. It may be one that no service mounts now. */
  volumeOf(path: string): string | undefined {
    const names = [false, true].map((isAround) => nameOfPath(this.#project, path, isAround));
    return (
      names.find((name) => this.mountsOf(name).length > 0) ??
      names.find((name) => this.#deployed.volumes.some(({ Name }) => Name === name))
    );
  }

  /** The volume that has only this file, if the swarm has it. */
  fileVolumeOf(path: string): string | undefined {
    const name = nameOfFileVolume(this.#project, path);
    const isKnown = this.#deployed.volumes.some(({ Name }) => Name === name);
    return isKnown || this.mountsOf(name).length > 0 ? name : undefined;
  }

  /** The host path that a service bind-mounts at this target. */
  boundPathAt(service: string, target: string): string | undefined {
    const { Mounts = [] } = this.#specOf(service)?.TaskTemplate.ContainerSpec ?? {};
    return Mounts.find(({ Type, Target }) => Type === "bind" && Target === target)?.Source;
  }

  /**
   * Whether a service mounts this host path, or has left a pin for it, such as
   * `shop_db.1:/srv/data`.
   */
  hasNodePath(path: string): boolean {
    const { services, volumes } = this.#deployed;
    const mounted = services
      .flatMap(({ TaskTemplate }) => TaskTemplate.ContainerSpec.Mounts ?? [])
      .map(({ Source = "" }) => Source);
    const pinned = volumes
      .filter(({ Name }) => Name.startsWith(`${this.#project.model.name}_`))
      .map(({ Name }) => Name.replace(/^[^:]*:/, ""));
    return [...mounted, ...pinned].some(
      (each) => each.startsWith("/") && posix.relative(each, path) === "",
    );
  }

  /** Whether the path has become a volume or a bundle. */
  isConverted(path: string): boolean {
    return (
      (this.volumeOf(path) ?? this.fileVolumeOf(path)) !== undefined || this.isSentAsFiles(path, [])
    );
  }

  hasService(name: string): boolean {
    return this.#specOf(name) !== undefined;
  }

  /** The ports that a service publishes. */
  portsOf(service: string): readonly PortJson[] {
    return this.#specOf(service)?.EndpointSpec?.Ports ?? [];
  }

  /** The id of the node that a volume is pinned to. */
  nodeOf(volume: string): string | undefined {
    return this.#deployed.volumes.find(({ Name }) => Name === volume)?.Node?.ID;
  }

  /** When the volume last got its data or its node. Zero if that is not known. */
  filledAtMs(volume: string): number {
    const since = this.#deployed.volumes.find(({ Name }) => Name === volume)?.Since;
    return since === undefined ? 0 : Date.parse(since);
  }

  /** What a deployed service has recorded about the files in the folder of a volume. */
  snapshotOf(path: string): string | undefined {
    const key = `${JSON.stringify(displayPath(this.#project, path))}:"`;
    const labels = this.#deployed.services.map(({ Labels }) => Labels?.[SNAPSHOTS_LABEL] ?? "");
    return labels
      .find((label) => label.includes(key))
      ?.split(key)[1]
      ?.split('"')[0];
  }

  /** Whether a service has a mount at this target. */
  hasMountAt(service: string, target: string): boolean {
    const { Mounts = [] } = this.#specOf(service)?.TaskTemplate.ContainerSpec ?? {};
    return Mounts.some(({ Target }) => Target === escapeTemplate(target));
  }

  /** The mounts of a volume in all services, or in the named one. */
  mountsOf(volume: string, service?: string): MountJson[] {
    return this.#deployed.services
      .filter(({ Name }) => service === undefined || Name === service)
      .flatMap(({ TaskTemplate }) => TaskTemplate.ContainerSpec.Mounts ?? [])
      .filter(({ Type, Source }) => Type === "volume" && Source === volume);
  }

  /** Whether a service gets the path as a bundle, config or secret. */
  isSentAsFiles(path: string, uses: readonly RelativeMount[]): boolean {
    if (this.#servicesListing(FOLDERS_LABEL, path).length > 0) return true;
    return uses.some(({ service, mount: { target = "" } }) => {
      const spec = this.#specOf(service);
      const { Configs = [], Secrets = [], Mounts = [] } = spec?.TaskTemplate.ContainerSpec ?? {};
      if ([...Configs, ...Secrets].some(({ File }) => File.Name === target)) return true;
      // The label is absent in services from before 0.6.0.
      if (spec?.Labels?.[FOLDERS_LABEL] !== undefined) return false;
      return Mounts.some(
        ({ Type, Target }) => Type === "bundle" && Target === escapeTemplate(target),
      );
    });
  }

  /** Whether the folder is sent as files, and all its services have recorded that it had none. */
  wasEmpty(path: string): boolean {
    const { length } = this.#servicesListing(EMPTY_FOLDERS_LABEL, path);
    return length > 0 && length === this.#servicesListing(FOLDERS_LABEL, path).length;
  }

  /**
   * The folders in this one whose own volumes the service has mounted in it. The file may no longer
   * name them.
   */
  volumesInside({ service, path, mount: { target = "" } }: RelativeMount): string[] {
    const { Mounts = [] } = this.#specOf(service)?.TaskTemplate.ContainerSpec ?? {};
    return Mounts.flatMap(({ Source, Target = "" }) => {
      const inner = join(path, pathWithin(target, Target) ?? "");
      return inner !== path && Source !== undefined && Source === this.volumeOf(inner) ? inner : [];
    });
  }

  #servicesListing(label: string, path: string): ServiceSpecJson[] {
    const listed = JSON.stringify(displayPath(this.#project, path));
    return this.#deployed.services.filter(({ Labels }) => Labels?.[label]?.includes(listed));
  }

  #specOf(service: string): ServiceSpecJson | undefined {
    return this.#deployed.services.find(({ Name }) => Name === service);
  }
}

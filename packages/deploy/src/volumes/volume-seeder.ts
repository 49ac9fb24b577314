import { isDeepStrictEqual } from "node:util";
import type { HazardJson, StackDataJson, StackPlanJson } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import type { Project } from "@waggle/compose";
import {
  type DeployedResources,
  type FolderVolume,
  translateProject,
  type Translation,
} from "@waggle/compose/stack";
import { type Deployment, readDeployed, repeatWhileDown } from "../deployment.ts";
import { aborted, DeployError } from "../errors.ts";
import type { FolderPlan, VolumeFill } from "../events.ts";
import { listGitFiles } from "../git-files.ts";
import { SecretGuard } from "../secret-files/guard.ts";
import { awaitImport, fillVolume } from "./fill.ts";
import { FolderReader } from "./folder-reader.ts";
import { chooseNewPaths } from "./new-paths.ts";
import { type FolderScan, scanFolder } from "./folder-scan.ts";

/** A Compose project that the swarm can run. */
export interface TranslatedProject extends Project {
  readonly translation: Translation;
}

/** Translates a project. Git tells which of its folders are code. */
export function translateWithGit(
  deployment: Deployment,
  project: Project,
  deployed: DeployedResources,
): Promise<Translation> {
  return translateProject(project, deployed, {
    listGitFiles: (path) => listGitFiles(deployment, project.directory, path),
  });
}

/** The folders' part of a plan. */
export interface PreparedFolders {
  readonly folders: FolderPlan;
  /** The harmful steps that only this machine knows of. */
  readonly hazards: readonly HazardJson[];
  /** The paths of the host that the nodes create. */
  readonly newPaths?: readonly string[] | undefined;
  /** Fills the volumes. Call it when the user has agreed, and before the submission. */
  readonly execute: () => Promise<void>;
}

interface ScannedFill {
  readonly fill: VolumeFill;
  readonly scan: FolderScan;
}

/** Seeds new volumes with the contents of the project's folders. */
export class VolumeSeeder {
  readonly #project: TranslatedProject;
  readonly #deployment: Deployment;
  readonly #reader: FolderReader;

  constructor(deployment: Deployment, project: TranslatedProject) {
    this.#project = project;
    this.#deployment = deployment;
    this.#reader = new FolderReader(project.directory, deployment);
  }

  /**
   * Waits for the imports of an interrupted deployment. Only their end shows whether a volume has
   * data.
   */
  async settle(): Promise<void> {
    const { client, signal } = this.#deployment;
    const existing = this.#project.translation.volumes.filter(({ isNew }) => !isNew);
    if (existing.length === 0) return;
    const names = new Set(existing.map(({ name }) => name));
    for (const volume of await client.volumes.list()) {
      if (volume.Move === undefined || !names.has(volume.Name)) continue;
      await awaitImport(this.#deployment, volume).catch(() => undefined);
      if (signal.aborted) throw aborted();
    }
  }

  /**
   * Plans what a deployment does with folders and host paths, without changing anything.
   * @throws DeployError if a new volume cannot get the files of its folder.
   */
  async plan(plan: StackPlanJson): Promise<PreparedFolders> {
    const { translation } = this.#project;
    const fills = await this.planFills(plan, translation.volumes);
    const paths = await chooseNewPaths(this.#deployment, this.#project, plan);
    const hazards = [...translation.hazards, ...fills.hazards, ...paths.hazards];
    return { ...fills, newPaths: paths.created, hazards };
  }

  /** The part of {@link plan} that concerns these volumes. */
  async planFills(
    { Data: data }: StackPlanJson,
    volumes: readonly FolderVolume[],
  ): Promise<PreparedFolders> {
    await this.#requireSameVolumes();
    const guard = new SecretGuard(this.#deployment, this.#project);
    const planned: ScannedFill[] = [];
    const hazards: HazardJson[] = [];
    for (const folder of volumes.filter(({ isFilled }) => isFilled)) {
      const place = data?.find(({ Kind, Name }) => Kind === "volume" && Name === folder.name);
      const fill = hasData(folder, place) ? undefined : await this.#planFill(folder, place);
      if (fill !== undefined) {
        planned.push(fill);
        hazards.push(...(await guard.hazardsOfVolume(folder)));
      } else if (folder.changeHazard !== undefined) hazards.push(folder.changeHazard);
    }
    return {
      folders: { fills: planned.map(({ fill }) => fill) },
      hazards,
      execute: async () => {
        for (const { fill, scan } of planned) {
          await fillVolume(this.#deployment, fill, this.#reader.read(fill.folder, scan));
        }
      },
    };
  }

  close(): Promise<void> {
    return this.#reader.close();
  }

  /** Throws if another deployment changed the volumes while this one was building or queued. */
  async #requireSameVolumes(): Promise<void> {
    const { translation } = this.#project;
    const { sources, volumes: own } = translation;
    const hasMounted = sources.some((source) => source.kind === "folder" && source.mounted);
    if (!hasMounted && own.length === 0) return;
    const deployed = await repeatWhileDown(this.#deployment, () => readDeployed(this.#deployment));
    const current = await translateWithGit(this.#deployment, this.#project, deployed);
    if (isDeepStrictEqual(volumeNamesOf(current), volumeNamesOf(translation))) return;
    throw new DeployError(
      "conflict",
      "another deployment has changed which folders are volumes. Nothing changed. Deploy again.",
    );
  }

  /** Plans how one volume is seeded. Resolves to `undefined` if it starts empty. */
  async #planFill(
    folder: FolderVolume,
    place: StackDataJson | undefined,
  ): Promise<ScannedFill | undefined> {
    const { name, shown, path } = folder;
    try {
      const scan = await scanFolder(path, this.#deployment.signal, Infinity);
      if (scan === undefined) return undefined;
      const node = nodeFor(folder, scan, place);
      if (node === undefined) return undefined;
      const bytes = await this.#reader.measure(folder, scan);
      return { fill: { folder, node, bytes }, scan };
    } catch (cause) {
      const { aborted: isAborted } = this.#deployment.signal;
      const message = `cannot fill the volume ${name} from ${shown}: ${isAborted ? "interrupted" : messageOf(cause)}. Nothing changed.`;
      throw new DeployError(isAborted ? "aborted" : "fill-failed", message, { cause });
    }
  }
}

/** Whether the volume already contains data. `place` is the managers' report on it. */
function hasData({ isNew }: FolderVolume, place: StackDataJson | undefined): boolean {
  if (place === undefined) return !isNew;
  return !place.StartsEmpty || place.OtherNodes.length > 0;
}

/** The volumes that the stack gets, and in the hazards those that it leaves. */
function volumeNamesOf({ volumes, hazards }: Translation): object {
  const left = hazards.filter(({ Code }) => Code === "data-replaced");
  return { used: volumes.map(({ name }) => name), left };
}

/**
 * The node that gets the files of a folder. `undefined` if the volume may start empty.
 * @throws Error if the volume needs the files, but has no node.
 */
function nodeFor(
  { shown, isNew, file }: FolderVolume,
  { hasFiles }: FolderScan,
  place: StackDataJson | undefined,
): StackDataJson["Node"] {
  if (place?.Node !== undefined) return place.Node;
  if (!hasFiles) return undefined;
  // Only a folder can start empty.
  const orEmpty =
    file === undefined
      ? `, or write \`x-folders: { ${shown}: empty }\` to start without the files`
      : "";
  if (place?.Pinned === true) {
    throw new Error(
      `no task of ${place.Services.join(", ")} would get a node now. Give it a replica and a node${orEmpty}`,
    );
  }
  if (!isNew) return undefined;
  throw new Error(
    `it has no pin, as for a global service, so each node has its own. Use a replicated service, or write \`x-folders: { ${shown}: files }\` for a read-only copy${orEmpty}`,
  );
}

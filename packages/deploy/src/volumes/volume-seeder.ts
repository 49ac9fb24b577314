import { isDeepStrictEqual } from "node:util";
import type { StackDataJson, StackPlanJson } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import type { Project } from "@waggle/compose";
import { type FolderVolume, translateProject, type Translation } from "@waggle/compose/stack";
import { type Deployment, readDeployed, repeatWhileDown } from "../deployment.ts";
import { aborted, DeployError } from "../errors.ts";
import type { FolderPlan, VolumeFill } from "../events.ts";
import { warnOfSecretsInVolume } from "../secret-files/warn.ts";
import { awaitImport, fillVolume } from "./fill.ts";
import { FolderReader } from "./folder-reader.ts";
import { LocalChanges } from "./local-changes.ts";
import { chooseNewPaths } from "./new-paths.ts";
import { type FolderScan, scanFolder } from "./folder-scan.ts";

/** A Compose project that the swarm can run. */
export interface TranslatedProject extends Project {
  readonly translation: Translation;
}

/** The folders' part of a plan. */
export interface PreparedFolders {
  readonly folders: FolderPlan;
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
   * Plans which folders seed which volumes, without changing anything.
   * @throws DeployError if a folder's files would be left behind.
   */
  async plan(
    plan: StackPlanJson,
    volumes: readonly FolderVolume[] = this.#project.translation.volumes,
  ): Promise<PreparedFolders> {
    const { Data: data } = plan;
    await this.#requireSameVolumes();
    const { leftVolumes } = this.#project.translation;
    const changes = new LocalChanges(this.#deployment);
    const planned: ScannedFill[] = [];
    const kept: FolderVolume[] = [];
    for (const folder of volumes.filter(({ isFilled }) => isFilled)) {
      const place = data?.find(({ Kind, Name }) => Kind === "volume" && Name === folder.name);
      if (hasData(folder, place)) {
        kept.push(folder);
        continue;
      }
      const fill = await this.#planFill(folder, place, changes);
      if (fill !== undefined) planned.push(fill);
    }
    await changes.report(kept);
    return {
      folders: { fills: planned.map(({ fill }) => fill), leftVolumes },
      newPaths: await chooseNewPaths(this.#deployment, this.#project, plan),
      execute: async () => {
        for (const { fill, scan } of planned) {
          await fillVolume(this.#deployment, fill, this.#reader.read(fill.folder, scan));
        }
        await changes.save();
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
    const current = await translateProject(this.#project, deployed);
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
    changes: LocalChanges,
  ): Promise<ScannedFill | undefined> {
    const { name, shown, path } = folder;
    try {
      await changes.record(folder);
      const scan = await scanFolder(path, this.#deployment.signal, Infinity);
      if (scan === undefined) return undefined;
      const node = nodeFor(folder, scan, place);
      if (node === undefined) return undefined;
      await warnOfSecretsInVolume(this.#deployment, this.#project, folder);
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

function volumeNamesOf({ volumes, leftVolumes }: Translation): object {
  return { used: volumes.map(({ name }) => name), left: leftVolumes.map(({ name }) => name) };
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

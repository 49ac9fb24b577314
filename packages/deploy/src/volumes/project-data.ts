import type { Client, StackDataJson, StackPlanJson } from "@waggle/client";
import { type FolderVolume, translateProject, type Translation } from "@waggle/compose/stack";
import { messageOf } from "../../../../apps/swarm-node/src/errors.ts";
import type { CliIo } from "../../../../apps/swarm-node/src/io/cli-io.ts";
import { sizeText } from "../../../../apps/swarm-node/src/io/output.ts";
import type { TranslatedProject } from "../deploy-project.ts";
import { readDeployed } from "../deployed.ts";
import { repeatWhileDown } from "../deployment.ts";
import { awaitImport, type Fill, fillVolume } from "./fill.ts";
import { FolderReader } from "./folder-reader.ts";
import { LocalChanges } from "./local-changes.ts";
import { type Survey, surveyFolder } from "./survey.ts";

/** What the folders of a project add to a plan. */
export interface FolderPlan {
  /** By the name of a volume, what replaces "starts empty". */
  readonly fills: ReadonlyMap<string, string>;
  /** Further lines of the section on data. */
  readonly lines: readonly string[];
  /** Fills the volumes. Call it when the user has agreed, and before the submission. */
  readonly carryOut: () => Promise<void>;
}

/** Brings the folders of a project into their new volumes. */
export class ProjectData {
  readonly #client: Client;
  readonly #project: TranslatedProject;
  readonly #io: CliIo;
  readonly #reader: FolderReader;

  constructor(client: Client, project: TranslatedProject, io: CliIo) {
    this.#client = client;
    this.#project = project;
    this.#io = io;
    this.#reader = new FolderReader(project.directory, io);
  }

  /** Waits for the imports of an interrupted deployment. Only their end shows whether a volume has data. */
  async settle(): Promise<void> {
    const names = this.#project.translation.volumes.filter(({ isNew }) => !isNew);
    for (const volume of names.length === 0 ? [] : await this.#client.volumes.list()) {
      if (volume.Move === undefined || !names.some(({ name }) => name === volume.Name)) continue;
      await awaitImport(this.#client, volume, this.#io).catch(() => undefined);
      this.#io.signal.throwIfAborted();
    }
  }

  /** Changes nothing. @throws Error if a folder's files would be left behind. */
  async plan({ Data: data }: StackPlanJson): Promise<FolderPlan> {
    await this.#requireSameVolumes();
    const { volumes, leftVolumes } = this.#project.translation;
    const changes = new LocalChanges(this.#io);
    const fills: Fill[] = [];
    const kept: FolderVolume[] = [];
    for (const folder of volumes.filter(({ isFilled }) => isFilled)) {
      const place = data?.find(({ Kind, Name }) => Kind === "volume" && Name === folder.name);
      const hasData = place ? !place.StartsEmpty || place.OtherNodes.length > 0 : !folder.isNew;
      if (hasData) kept.push(folder);
      else fills.push(...(await this.#fillOf(folder, place, changes)));
    }
    await changes.print(kept);
    return {
      fills: new Map(
        fills.map(({ name, shown, bytes }) => [name, `filled from ${shown}, ${sizeText(bytes)}`]),
      ),
      lines: leftVolumes.map(
        ({ shown, name }) =>
          `${shown} changes from a volume to read-only files. Services no longer see its data, which stay in the volume ${name}`,
      ),
      carryOut: async () => {
        for (const fill of fills) await fillVolume(this.#client, fill, this.#io);
        await changes.save();
      },
    };
  }

  close(): Promise<void> {
    return this.#reader.close();
  }

  /** Another deployment may have come first, while this one built its images or waited for its turn. */
  async #requireSameVolumes(): Promise<void> {
    const { model, translation } = this.#project;
    const hasMounted = translation.sources.some(
      (source) => source.kind === "folder" && source.mounted,
    );
    if (!hasMounted && translation.volumes.length === 0) return;
    const deployed = await repeatWhileDown(() => readDeployed(this.#client, model.name), this.#io);
    const namesOf = ({ volumes, leftVolumes }: Translation): string =>
      JSON.stringify([volumes, leftVolumes].map((all) => all.map(({ name }) => name)));
    if (namesOf(await translateProject(this.#project, deployed)) === namesOf(translation)) return;
    throw new Error(
      "another deployment has changed which folders are volumes. Nothing changed. Deploy again.",
    );
  }

  async #fillOf(
    folder: FolderVolume,
    place: StackDataJson | undefined,
    changes: LocalChanges,
  ): Promise<Fill[]> {
    const { name, shown, path } = folder;
    try {
      await changes.note(folder);
      const survey = await surveyFolder(path, this.#io.signal);
      const node = survey && nodeFor(folder, survey, place);
      if (survey === undefined || node === undefined) return [];
      const bytes = await this.#reader.measure(folder, survey);
      return [{ name, shown, node, bytes, read: () => this.#reader.read(folder, survey) }];
    } catch (cause) {
      const reason = this.#io.signal.aborted ? "interrupted" : messageOf(cause);
      throw new Error(`cannot fill the volume ${name} from ${shown}: ${reason}. Nothing changed.`, {
        cause,
      });
    }
  }
}

/** `undefined`: the volume may start empty. @throws Error if it has no node, and must not. */
function nodeFor(
  { shown, isNew }: FolderVolume,
  { hasFiles }: Survey,
  place: StackDataJson | undefined,
): StackDataJson["Node"] {
  if (place?.Node !== undefined || !hasFiles) return place?.Node;
  if (place?.Pinned === true)
    throw new Error(
      `no task of ${place.Services.join(", ")} would get a node now. Give it a replica and a node, or write \`x-folders: { ${shown}: empty }\` to start without the files`,
    );
  if (!isNew) return undefined;
  const reason =
    place === undefined
      ? "the managers run an earlier release. Update them"
      : "it has no pin, as for a global service, so each node has its own. Use a replicated service";
  throw new Error(
    `${reason}, or write \`x-folders: { ${shown}: files }\` for a read-only copy, or \`empty\` to start without the files`,
  );
}

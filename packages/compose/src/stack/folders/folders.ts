// Decides what each relative path becomes: first `x-folders`, then what it became earlier, and last
// a guess.
import { basename, dirname, relative } from "node:path";
import type { Project } from "../../model/project.ts";
import type { Mount } from "../../model/service.ts";
import type { Diagnostics } from "../diagnostics.ts";
import type { FolderVolume } from "../translation.ts";
import { choicesOf, type FolderChoice } from "./choices.ts";
import type { FolderContents } from "./contents.ts";
import { isDataFile, isDataFolder } from "./guess.ts";
import type { MountHistory } from "./history.ts";
import {
  isInside,
  nameOfFileVolume,
  nameOfPath,
  pathWithin,
  displayPath,
  tryStat,
  type RelativeMount,
  relativeMountsOf,
} from "./paths.ts";
import { compareFolder, type Comparison } from "./snapshots.ts";

/** How a project path is stored on the nodes, and why. */
export type PathStorage = { readonly reason: "chosen" | "earlier" | "guessed" } & (
  | { readonly kind: "files" }
  | { readonly kind: "volume"; readonly volume: FolderVolume; readonly subpath: string }
);

/**
 * Decides how each relative path of a project is stored on the nodes. The decision applies to all
 * services, including those that only read the path.
 */
export class ProjectFolders {
  readonly history: MountHistory;
  readonly uses: readonly RelativeMount[];
  readonly #project: Project;
  readonly #contents: FolderContents;
  readonly #choices: ReadonlyMap<string, FolderChoice>;
  readonly #storageByPath = new Map<string, PathStorage>();
  readonly #comparisons = new Map<string, Comparison>();

  private constructor(
    project: Project,
    history: MountHistory,
    contents: FolderContents,
    root: Diagnostics,
  ) {
    this.#project = project;
    this.#contents = contents;
    this.history = history;
    this.uses = relativeMountsOf(project);
    this.#choices = choicesOf(project, this.uses, root);
  }

  static async decide(
    project: Project,
    history: MountHistory,
    contents: FolderContents,
    root: Diagnostics,
  ): Promise<ProjectFolders> {
    const folders = new ProjectFolders(project, history, contents, root);
    const { uses } = folders;
    // The service that made a volume of an outer or inner folder may be gone.
    const paths = new Set(uses.flatMap((use) => [use.path, ...history.volumesInside(use)]));
    for (const path of paths) paths.add(dirname(path));
    for (const path of [...paths].sort()) {
      const storage = await folders.#decide(path, [...paths]);
      if (storage !== undefined) folders.#storageByPath.set(path, storage);
    }
    const chosen = [...folders.#choices.keys()];
    for (const volume of folders.volumes.filter(({ path }) => !chosen.includes(path))) {
      const inner = chosen.filter((path) => isInside(volume.path, path));
      const isExempt = (file: string) => inner.some((path) => pathWithin(path, file) !== undefined);
      folders.#comparisons.set(
        volume.path,
        await compareFolder(volume, history, contents, isExempt),
      );
    }
    return folders;
  }

  /** The folders and files that have a volume of their own, outer ones first. */
  get volumes(): FolderVolume[] {
    return [...this.#storageByPath].flatMap(([path, storage]) =>
      storage.kind === "volume" && storage.volume.path === path ? storage.volume : [],
    );
  }

  /** Whether the folder of a volume has other files than earlier deployments saw. */
  isChanged({ path }: FolderVolume): boolean {
    return this.#comparisons.get(path)?.isChanged === true;
  }

  /** What a service records about the volumes that it reaches by its mounts, by their folders. */
  snapshotsOf(key: string): [string, string][] {
    const paths = this.uses.filter((use) => use.key === key).map(({ path }) => path);
    return [...this.#comparisons]
      .filter(([own]) =>
        paths.some((path) => path === own || isInside(path, own) || isInside(own, path)),
      )
      .map(([path, { snapshot }]) => [displayPath(this.#project, path), snapshot]);
  }

  storageOf(path: string): PathStorage {
    return this.#storageByPath.get(path) ?? { kind: "files", reason: "guessed" };
  }

  /**
   * Whether the notice about a guess is reported at this mount: the first one of its path that can
   * write, or else the first.
   */
  explainsGuess(mount: Mount): boolean {
    const all = this.uses.filter(({ path }) => path === mount.source).map((use) => use.mount);
    const first = all.find(({ read_only: isReadOnly }) => isReadOnly !== true) ?? all[0];
    return mount === first && this.storageOf(mount.source ?? "").reason === "guessed";
  }

  choiceOf(path: string): FolderChoice | undefined {
    return this.#choices.get(path);
  }

  /** The paths that are currently mounted as volumes, and will be sent as files instead. */
  get leftVolumes(): Pick<FolderVolume, "shown" | "name">[] {
    return [...this.#storageByPath].flatMap(([path, { kind }]) => {
      const name = kind === "files" ? this.#mountedVolumeOf(path) : undefined;
      return name === undefined ? [] : { shown: displayPath(this.#project, path), name };
    });
  }

  /** The volume in which a service has the path mounted. */
  #mountedVolumeOf(path: string, folder = path): string | undefined {
    const own = folder === path ? this.history.fileVolumeOf(path) : undefined;
    if (own !== undefined && this.history.mountsOf(own).length > 0) return own;
    const name = this.history.volumeOf(folder);
    const mounts = name === undefined ? [] : this.history.mountsOf(name);
    if (mounts.some(({ VolumeOptions: at }) => (at?.Subpath ?? "") === relative(folder, path))) {
      return name;
    }
    return folder === dirname(folder) ? undefined : this.#mountedVolumeOf(path, dirname(folder));
  }

  async #decide(path: string, all: readonly string[]): Promise<PathStorage | undefined> {
    const choice = this.#choices.get(path);
    if (choice === "files") return { kind: "files", reason: "chosen" };
    const uses = this.uses.filter((use) => use.path === path);
    const isInVolume = this.#mountedVolumeOf(path) !== undefined;
    if (choice === undefined && !isInVolume && this.history.isSentAsFiles(path, uses)) {
      // A folder without files has only had readers. Its first writer may come later.
      const isWritten = uses.some(({ mount }) => mount.read_only !== true);
      const getsWriter =
        isWritten && this.history.wasEmpty(path) && (await this.#holdsData(path, uses));
      if (!getsWriter) return { kind: "files", reason: "earlier" };
    }
    const reason = choice === undefined ? "guessed" : "chosen";
    const stats = await tryStat(path);
    const isFolder = stats?.isDirectory() ?? true;
    if (stats?.isDirectory() !== true && this.history.fileVolumeOf(path) !== undefined) {
      return { ...this.#fileVolume(path), reason: choice ? "chosen" : "earlier" };
    }
    const earlier = isFolder ? this.history.volumeOf(path) : undefined;
    if (earlier !== undefined) {
      return { ...this.#ownVolume(path, earlier), reason: choice ? "chosen" : "earlier" };
    }
    const outer = this.#storageByPath.get(dirname(path));
    if (outer?.kind === "volume") return { ...outer, subpath: relative(outer.volume.path, path) };
    if (uses.length === 0) return undefined;
    if (stats?.isFile() === true) {
      const isVolume =
        choice === undefined ? uses.some((use) => this.#writesData(use)) : choice === "volume";
      return isVolume ? { ...this.#fileVolume(path), reason } : { kind: "files", reason };
    }
    if (!isFolder || (choice === undefined && !(await this.#holdsData(path, uses)))) {
      return { kind: "files", reason };
    }
    const isAround = all.some((each) => isInside(path, each) && this.history.volumeOf(each));
    return { ...this.#ownVolume(path, nameOfPath(this.#project, path, isAround)), reason };
  }

  /** Guesses whether the services write to a folder. */
  async #holdsData(path: string, uses: readonly RelativeMount[]): Promise<boolean> {
    // Whatever its name, the project itself is code.
    if (pathWithin(path, this.#project.directory) !== undefined) return false;
    const stats = await tryStat(path);
    if (stats === undefined) {
      return this.uses.some(
        (use) => use.mount.read_only !== true && pathWithin(path, use.path) !== undefined,
      );
    }
    const owner = (await tryStat(this.#project.directory))?.uid;
    const guesses = uses.map(({ mount }) => isDataFolder(mount, owner, this.#contents));
    return stats.isDirectory() && (await Promise.all(guesses)).includes(true);
  }

  /**
   * Whether this mount writes a data file that needs a volume. Processes have no volumes, and those
   * of global services cannot be filled.
   */
  #writesData({ key, path, mount }: RelativeMount): boolean {
    const { image, deploy } = this.#project.model.services[key] ?? {};
    if (image === "process" || deploy?.mode?.startsWith("global") === true) return false;
    return mount.read_only !== true && isDataFile(path);
  }

  #fileVolume(path: string) {
    const file = basename(path);
    const { volume } = this.#ownVolume(path, nameOfFileVolume(this.#project, path));
    const isNew = this.history.fileVolumeOf(path) === undefined;
    return {
      kind: "volume",
      volume: { ...volume, file, isNew, isFilled: true },
      subpath: file,
    } as const;
  }

  #ownVolume(path: string, name: string) {
    const volume: FolderVolume = {
      name,
      path,
      shown: displayPath(this.#project, path),
      isNew: this.history.volumeOf(path) === undefined,
      isFilled: this.#choices.get(path) !== "empty",
    };
    return { kind: "volume", volume, subpath: "" } as const;
  }
}

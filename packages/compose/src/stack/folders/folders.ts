// Decides what each relative path becomes: first `x-folders`, then what it became earlier, and last
// a guess.
import type { Stats } from "node:fs";
import { readdir } from "node:fs/promises";
import { basename, dirname, relative } from "node:path";
import type { Project } from "../../model/project.ts";
import type { Mount } from "../../model/service.ts";
import type { Diagnostics } from "../diagnostics.ts";
import type { FolderVolume } from "../translation.ts";
import { choicesOf, type FolderChoice } from "./choices.ts";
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

// Guesses whether a folder holds data, if neither `x-folders` nor an earlier deployment decides it.
// A wrong guess drops no file, and has a notice.

const DATA_NAME =
  /(?:(?<!meta|test)data|\b(?:db|database|storage|state|volumes?|uploads?|downloads|media|logs?|cache|tmp|backups?|letsencrypt))$/i;

/**
 * Matches the names of folders whose files people edit. For these, the folder's owner and mount
 * target do not matter.
 */
const CODE_NAME =
  /\b(?:src|site|static|public|dist|templates|scripts|migrations|dashboards|provisioning|conf\.d)$/i;

/** Databases, logs, and the certificates of Traefik. */
const DATA_FILE_NAME = /(?:\.(?:db|sqlite3?|log)|^acme\.json)$/i;

/**
 * Whether the application evidently writes to this mount. `owner` is the uid that owns the project
 * folder.
 */
async function isData(
  { source = "", target = "", read_only: isReadOnly }: Mount,
  stats: Stats,
  owner: number | undefined,
): Promise<boolean> {
  if (isReadOnly === true) return false;
  const names = await readdir(source).catch(() => []);
  if (names.every((name) => /^\.(?:git)?(?:keep|ignore)$/.test(name))) return true;
  if (CODE_NAME.test(basename(source))) return false;
  // A folder that the Engine or a container made belongs to another user.
  if (stats.uid !== owner || /^\/var\/(?:lib|log)\//.test(target)) return true;
  if (target === "/config" && names.some((name) => /\.(?:db|sqlite3?)$/.test(name))) return true;
  const isSetup = /^\/(?:etc\/|docker-entrypoint)/.test(target) && !target.includes("letsencrypt");
  return !isSetup && [source, target].some((path) => DATA_NAME.test(basename(path)));
}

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
  readonly #choices: ReadonlyMap<string, FolderChoice>;
  readonly #storageByPath = new Map<string, PathStorage>();

  private constructor(project: Project, history: MountHistory, root: Diagnostics) {
    this.#project = project;
    this.history = history;
    this.uses = relativeMountsOf(project);
    this.#choices = choicesOf(project, this.uses, root);
  }

  static async decide(
    project: Project,
    history: MountHistory,
    root: Diagnostics,
  ): Promise<ProjectFolders> {
    const folders = new ProjectFolders(project, history, root);
    const { uses } = folders;
    // The service that made a volume of an outer or inner folder may be gone.
    const paths = new Set(uses.flatMap((use) => [use.path, ...history.volumesInside(use)]));
    for (const path of paths) paths.add(dirname(path));
    for (const path of [...paths].sort()) {
      const storage = await folders.#decide(path, [...paths]);
      if (storage !== undefined) folders.#storageByPath.set(path, storage);
    }
    return folders;
  }

  /** The folders and files that have a volume of their own, outer ones first. */
  get volumes(): FolderVolume[] {
    return [...this.#storageByPath].flatMap(([path, storage]) =>
      storage.kind === "volume" && storage.volume.path === path ? storage.volume : [],
    );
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
      return { kind: "files", reason: "earlier" };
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
    const owner = (await tryStat(this.#project.directory))?.uid;
    // Whatever its name, the project itself is code.
    const isProject = pathWithin(path, this.#project.directory) !== undefined;
    const guesses = uses.map(
      async ({ mount }) => stats === undefined || isData(mount, stats, owner),
    );
    const holdsData = (await Promise.all(guesses)).includes(true) && !isProject;
    if (!isFolder || (choice === undefined && !holdsData)) return { kind: "files", reason };
    const isAround = all.some((each) => isInside(path, each) && this.history.volumeOf(each));
    return { ...this.#ownVolume(path, nameOfPath(this.#project, path, isAround)), reason };
  }

  /**
   * Whether this mount writes a data file that needs a volume. Processes have no volumes, and those
   * of global services cannot be filled.
   */
  #writesData({ key, path, mount }: RelativeMount): boolean {
    const { image, deploy } = this.#project.model.services[key] ?? {};
    if (image === "process" || deploy?.mode?.startsWith("global") === true) return false;
    return mount.read_only !== true && DATA_FILE_NAME.test(basename(path));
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

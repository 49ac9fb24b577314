import { join } from "node:path";
import type { Project } from "@waggle/compose";
import type { FolderVolume, Source } from "@waggle/compose/stack";
import { hasException, type IgnoreRule, readIgnoreFile } from "../artifacts/dockerignore.ts";
import type { Deployment } from "../deployment.ts";
import { isIgnored, isTracked } from "../git-files.ts";
import type { OwnHazard } from "../hazards.ts";
import { type BuildNode, buildsIn, loadBuildGraph } from "../images/build-graph.ts";
import type { ContextSecrets } from "../images/build-plan.ts";
import {
  type BuildSource,
  createBuilders,
  type Engine,
  type EngineImage,
  type ImageGuard,
  type ImageShipContext,
} from "../images/engines.ts";
import { removeImage } from "../images/leftovers.ts";
import { failureOf } from "../source-failure.ts";
import { type BuildContext, bundleOf, contextsOf, type SentFolder } from "./folders.ts";
import { type Finding, hazardOf } from "./hazards.ts";
import { realPathsOf, type SecretFile, SecretSearch } from "./search.ts";

/** The secret files in one context of a build. */
interface ContextFinding extends Finding {
  readonly folder: BuildContext;
}

/**
 * Keeps the secret files of one deployment out of its images, bundles and volumes. Disposing of it
 * removes the images that may have one from the manager that has built them.
 */
export class SecretGuard implements ImageGuard {
  /** The names of the images and bundles that have a secret file, because the user has agreed. */
  readonly carriers: Set<string> = new Set<string>();
  readonly #deployment: Deployment;
  readonly #project: Project;
  #search: Promise<SecretSearch> | undefined;
  /** By the folder, and the rules that applied. */
  readonly #found = new Map<string, Promise<SecretFile[]>>();
  /** As before the first build, because the user may edit an ignore file while a build runs. */
  readonly #inBuilds = new Map<BuildSource, Promise<ContextFinding[]>>();
  /** The images that were built again after an edit. A second one would not help. */
  readonly #remedied = new Set<string>();
  /** The images in a manager's Engine that are not known to be free of secret files, by id. */
  readonly #doubtful = new Map<string, Engine>();

  constructor(deployment: Deployment, project: Project) {
    this.#deployment = deployment;
    this.#project = project;
  }

  /**
   * The hazards of the secret files that are certain to be shipped, before any build.
   * @param all - All sources of the project. A build may need the image of one that is not shipped.
   */
  async hazardsOfSources(sources: readonly Source[], all: readonly Source[]): Promise<OwnHazard[]> {
    const builds = all.filter((source) => source.kind === "build");
    const hazards = new Map<string, OwnHazard>();
    for (const source of sources) {
      try {
        for (const folder of await this.#foldersOf(source, builds)) {
          const hazard = await this.#hazardIn(folder);
          // Services often share a folder.
          if (hazard) hazards.getOrInsert(hazard.Message.slice(folder.subject.length), hazard);
        }
      } catch (cause) {
        throw failureOf(source, cause);
      }
    }
    return [...hazards.values()];
  }

  /** The hazard of the secret files in a folder that fills a volume. */
  async hazardsOfVolume({ name, path }: FolderVolume): Promise<OwnHazard[]> {
    const isSent = ({ isSuspected }: SecretFile): boolean => isSuspected !== true;
    const hazard = await this.#hazardIn({ subject: name, path, fate: "enter the volume", isSent });
    return hazard === undefined ? [] : [hazard];
  }

  /** Adds the bundles that still have a secret file to {@link carriers}. */
  async noteBundles(sources: readonly Source[]): Promise<void> {
    for (const source of sources.filter((each) => each.kind === "folder")) {
      const hazard = await this.#hazardIn(bundleOf(source, this.#project.directory));
      if (hazard !== undefined) this.carriers.add(source.name);
    }
  }

  async secretsOf(source: BuildSource): Promise<ContextSecrets | undefined> {
    const findings = await this.#findingsOf(source);
    const files = findings.flatMap((finding) => finding.files);
    if (files.length === 0) return undefined;
    const isRead = findings.some(({ folder, files: own }) => own.some(folder.isRead));
    // A dry run goes on after a hazard that nobody has accepted.
    const withheld = files.filter(({ isOwn }) => isOwn === true && this.#deployment.dryRun);
    return {
      names: files.map(({ name }) => name),
      isRead,
      withheld: withheld.map(({ name }) => name),
    };
  }

  noteImage(engine: Engine, id: string): void {
    this.#doubtful.set(id, engine);
  }

  async checkImage(
    shipment: ImageShipContext,
    { name, engine, image }: { name: string; engine: Engine; image: EngineImage },
    builds: readonly BuildSource[],
  ): Promise<boolean> {
    const inContexts = (await Promise.all(builds.map((each) => this.#findingsOf(each)))).flat();
    const unasked = [await this.#otherFiles(name, builds, inContexts)];
    let hasSecrets = false;
    for (const { folder, files } of inContexts) {
      // The others were a hazard before the build.
      const rest = await filter(files, async (file) => !(await folder.isSent(file)));
      hasSecrets ||= rest.length < files.length;
      unasked.push({ folder: { ...folder, subject: name, fate: "enter the image" }, files: rest });
    }
    const paths = unasked.flatMap(({ files }) => files.map(({ path }) => path));
    const found =
      paths.length === 0
        ? new Map<string, string>()
        : await (await import("./search-image.ts")).searchImage(shipment, engine, image, paths);
    const mayRemedy = !this.#remedied.has(name);
    const hazards = unasked.flatMap(({ folder, files }) => {
      const inImage = files
        .filter(({ path }) => found.has(path))
        .map((file) => ({ ...file, what: `${file.what}, in /${found.get(file.path)}` }));
      const { directory } = this.#project;
      const hazard = hazardOf({ folder, files: inImage }, directory, () =>
        this.#remedied.add(name),
      );
      return hazard === undefined ? [] : { ...hazard, ...(!mayRemedy && { remedy: undefined }) };
    });
    await shipment.requireAccepted(hazards);
    if (mayRemedy && this.#remedied.has(name)) return false;
    if (hasSecrets || found.size > 0) this.carriers.add(name);
    else this.#doubtful.delete(image.Id);
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // An image may be the base of a later one.
    for (const [id, engine] of [...this.#doubtful].reverse()) {
      await removeImage(this.#deployment, engine, id);
    }
  }

  async #foldersOf(source: Source, builds: readonly BuildSource[]): Promise<SentFolder[]> {
    if (source.kind === "folder") return [bundleOf(source, this.#project.directory)];
    if (source.kind !== "build") return [];
    const graph = await loadBuildGraph(source, builds);
    let onManager: Promise<boolean> | undefined;
    const isOnManager = () => (onManager ??= buildsOnManager(this.#deployment, graph));
    const contexts = buildsIn(graph).map((node) => contextsOf(node.source, isOnManager));
    return (await Promise.all(contexts)).flat();
  }

  async #hazardIn(folder: SentFolder): Promise<OwnHazard | undefined> {
    const files = await filter(await this.#filesIn(folder), folder.isSent);
    return hazardOf({ folder, files }, this.#project.directory);
  }

  #findingsOf(source: BuildSource): Promise<ContextFinding[]> {
    return this.#inBuilds.getOrInsertComputed(source, async () => {
      const folders = await contextsOf(source, () => false);
      return Promise.all(
        folders.map(async (folder) => ({ folder, files: await this.#filesIn(folder) })),
      );
    });
  }

  /**
   * What an image may have that is in no context: the files of its builds' `secrets`. If it was
   * built elsewhere, all secret files of the project.
   */
  async #otherFiles(
    subject: string,
    builds: readonly BuildSource[],
    inContexts: readonly Finding[],
  ): Promise<Finding> {
    const { directory: path, model } = this.#project;
    const known = await (await this.#openSearch()).known(path);
    const given = await realPathsOf(
      builds
        .flatMap(({ build }) => build.secrets ?? [])
        .flatMap(({ source = "" }) => model.secrets?.[source]?.file ?? []),
    );
    for (const file of inContexts.flatMap(({ files }) => files)) given.delete(file.path);
    const files = known.filter((file) => builds.length === 0 || given.has(file.path));
    const advice = "Build the image without them";
    return {
      folder: { subject, path, fate: "be sent in the image", advice },
      files: await this.#withoutAllowed(files, await rulesOf(join(path, ".dockerignore"))),
    };
  }

  /** The secret files of a folder that are neither in its ignore file nor allowed. */
  async #filesIn({ path, ignoreFile }: SentFolder): Promise<SecretFile[]> {
    const rules = await rulesOf(ignoreFile);
    const key = JSON.stringify([
      path,
      rules.map((rule) => [rule.isException, rule.expression.source]),
    ]);
    return this.#found.getOrInsertComputed(key, async () =>
      this.#withoutAllowed(await (await this.#openSearch()).find(path, rules), rules),
    );
  }

  #withoutAllowed(
    files: readonly SecretFile[],
    rules: readonly IgnoreRule[],
  ): Promise<SecretFile[]> {
    const deployment = this.#deployment;
    return filter(files, async ({ name, path, mayBeSample, mustBeIgnored }) => {
      if (hasException(rules, name)) return false;
      if (mustBeIgnored === true) return isIgnored(deployment, this.#project.directory, path);
      return mayBeSample !== true || !(await isTracked(deployment, path));
    });
  }

  #openSearch(): Promise<SecretSearch> {
    return (this.#search ??= SecretSearch.open(this.#deployment, this.#project));
  }
}

/** The build or the upload reports an invalid pattern. */
function rulesOf(ignoreFile: string | undefined): Promise<IgnoreRule[]> {
  return readIgnoreFile(ignoreFile).catch(() => []);
}

/** One at a time, because a test may start `git`. */
async function filter<T>(
  items: readonly T[],
  test: (item: T) => boolean | Promise<boolean>,
): Promise<T[]> {
  const kept: T[] = [];
  for (const item of items) if (await test(item)) kept.push(item);
  return kept;
}

/** Whether a manager would get the whole context. Rejects if no Engine fits. */
async function buildsOnManager(deployment: Deployment, node: BuildNode): Promise<boolean> {
  const { chooseBuildTarget } = await import("../images/ship-build.ts");
  const builders = createBuilders(deployment);
  return chooseBuildTarget({ builders, notify: () => undefined }, node)
    .then(({ engine }) => engine.host === undefined)
    .finally(() => builders.close());
}

// Combines merged, included and extended files into one tree.
import { dirname } from "node:path";
import { ComposeError, type SourceLocation } from "../errors.ts";
import { checkDepth, type LoadContext } from "../load-context.ts";
import { isRemote, resolvePath } from "../shapes/paths.ts";
import { includes, project } from "../shapes/project.ts";
import { base as baseShape, job, service as serviceShape } from "../shapes/service.ts";
import { expand, merge, type FileContext } from "../shapes/shape.ts";
import { suggest } from "../shapes/suggest.ts";
import {
  childOf,
  locate,
  type Mapping,
  mappingOf,
  type Node,
  textOf,
  untagged,
  withChild,
} from "../tree.ts";
import { interpolate } from "../variables/substitute.ts";
import { parseYaml } from "../yaml/parse.ts";
import { withDefaultPaths } from "./default-paths.ts";
import {
  findDotEnv,
  isStoredFile,
  lookUp,
  type ProjectInputs,
  withEnvFiles,
} from "./find-files.ts";

const INCLUDED_KEYS = ["services", "jobs", "networks", "volumes", "secrets", "configs", "models"];

interface Include {
  readonly path?: readonly string[];
  readonly env_file?: readonly string[];
  readonly project_directory?: string;
}

/** The sections whose entries may extend another entry of the same section. */
const EXTENDABLE = {
  services: { noun: "service", shape: serviceShape },
  jobs: { noun: "job", shape: job },
};

/** The services, or the jobs, that `extends` can name in one file. */
interface BaseServices {
  readonly file: string;
  readonly services: Map<string, Node>;
}

/** What the services, or the jobs, of one project can extend. */
interface ExtendsScope {
  readonly section: keyof typeof EXTENDABLE;
  readonly sources: ProjectInputs;
  readonly files: Map<string, BaseServices>;
}

/** Combines the files of one project. */
export class ProjectMerger {
  /** The variables that the secrets and configs of included projects name. */
  readonly includedVariables: Map<string, string> = new Map<string, string>();
  readonly #reading: LoadContext;
  readonly #documents = new Map<string, readonly Mapping[]>();

  constructor(reading: LoadContext) {
    this.#reading = reading;
  }

  /** The documents of a file, as they are written. */
  async parse(file: string, place?: SourceLocation): Promise<readonly Mapping[]> {
    const documents =
      this.#documents.get(file) ??
      parseYaml(await this.#reading.read(file, place), file, this.#reading);
    this.#documents.set(file, documents);
    return documents;
  }

  /**
   * Merges the files into one tree, or returns undefined if they are empty. `parents` are the files
   * that include them, at `place`.
   */
  async combine(
    sources: ProjectInputs,
    parents: readonly string[] = [],
    place?: SourceLocation,
  ): Promise<Node | undefined> {
    const scopes = (["services", "jobs"] as const).map((section): ExtendsScope => ({
      section,
      sources,
      files: new Map(),
    }));
    let root: Node | undefined;
    for (const file of sources.files) {
      if (parents.includes(file)) {
        throw new ComposeError(
          "invalid",
          `files include each other: ${[...parents, file].join(" → ")}.`,
          place,
        );
      }
      for (const written of await this.#expand(file, sources, place)) {
        let document = await this.#include(written, sources, [...parents, file]);
        for (const scope of scopes) document = await this.#extendAll(document, file, scope);
        if (root !== undefined) this.#reading.countTree(root, document.place);
        root = untagged(merge(project, root, document));
      }
    }
    return root && withDefaultPaths(root, this.#originOf(sources));
  }

  #originOf(sources: ProjectInputs): FileContext {
    const { directory } = sources;
    return { path: "", reading: this.#reading, directory, lookup: (name) => lookUp(sources, name) };
  }

  /** The documents of a file, with their variables replaced and in their long form. */
  async #expand(
    file: string,
    sources: ProjectInputs,
    place: SourceLocation | undefined,
  ): Promise<Node[]> {
    const origin = this.#originOf(sources);
    this.#reading.countFile(place);
    return (await this.parse(file, place)).map((document) => {
      this.#reading.countTree(document, place ?? document.place);
      return expand(project, interpolate(document, origin), origin);
    });
  }

  /** Merges a document over the projects that it includes. */
  async #include(
    document: Node,
    sources: ProjectInputs,
    parents: readonly string[],
  ): Promise<Node> {
    const list = childOf(document, "include");
    if (document.kind !== "mapping" || list === undefined) return document;
    let result: Node = withChild(document, "include", undefined);
    const entries: Include[] =
      list.kind === "null" ? [] : includes.read(list, { path: "include", reading: this.#reading });
    for (const [index, { path = [], env_file, project_directory }] of entries.entries()) {
      const place = locate(list, [index]);
      checkDepth(parents.length, place);
      const files = path.map((file) =>
        resolvePath(requireLocalPath(file, place), this.#originOf(sources)),
      );
      const directory = project_directory ?? dirname(files[0] ?? sources.directory);
      const envFiles: string[] = [];
      for (const file of env_file ?? (await findDotEnv(directory, this.#reading))) {
        if (!isStoredFile(sources, file) || (await this.#reading.has(file))) envFiles.push(file);
      }
      const env = await withEnvFiles(sources, envFiles, this.#reading, place);
      const included = await this.combine({ ...sources, files, directory, env }, parents, place);
      this.#keepVariables(included, env);
      result = merge(project, mappingOf(this.#sectionsOf(included), document.place), result);
    }
    return result;
  }

  /** What an included project contributes. Its other keys are only checked. */
  #sectionsOf(included: Node | undefined): [string, Node][] {
    if (included?.kind !== "mapping") return [];
    const entries = [...included.entries];
    const others = entries.filter(([key]) => !INCLUDED_KEYS.includes(key));
    project.read(mappingOf(others, included.place), { path: "", reading: this.#reading });
    return entries.filter(([key]) => INCLUDED_KEYS.includes(key));
  }

  #keepVariables(included: Node | undefined, env: ReadonlyMap<string, string>): void {
    for (const entry of ["secrets", "configs"].flatMap((key) => [
      ...entriesOf(included, key).values(),
    ])) {
      const name = textOf(entry, "environment") ?? "";
      const value = env.get(name);
      if (value !== undefined) this.includedVariables.set(name, value);
    }
  }

  async #extendAll(document: Node, file: string, scope: ExtendsScope): Promise<Node> {
    const services = childOf(document, scope.section);
    if (document.kind !== "mapping" || services?.kind !== "mapping") return document;
    const bases = { file, services: new Map(services.entries) };
    for (const [name, service] of services.entries) {
      if (childOf(service, "extends") !== undefined) await this.#extend(name, bases, scope, []);
    }
    return withChild(document, scope.section, { ...services, entries: bases.services });
  }

  /** Replaces a service in `bases` by the result of its `extends`, and returns it. */
  async #extend(
    name: string,
    bases: BaseServices,
    scope: ExtendsScope,
    chain: readonly string[],
  ): Promise<Node | undefined> {
    const service = bases.services.get(name);
    const reference = childOf(service, "extends");
    if (service?.kind !== "mapping" || reference === undefined) return service;
    const { place } = reference;
    const { noun, shape } = EXTENDABLE[scope.section];
    const link = `${name} in ${bases.file}`;
    if (chain.includes(link)) {
      throw new ComposeError(
        "invalid",
        `${scope.section} extend each other: ${[...chain, link].join(" → ")}.`,
        place,
      );
    }
    checkDepth(chain.length, place);
    const at = { path: `${scope.section}.${name}.extends`, reading: this.#reading };
    const { service: baseName, file } = baseShape.read(reference, at) as {
      service: string;
      file?: string;
    };
    const others =
      file === undefined
        ? bases
        : await this.#readBases(requireLocalPath(file, place), scope, place);
    const base = await this.#extend(baseName, others, scope, [...chain, link]);
    if (base === undefined) {
      const message = `${at.path} names "${baseName}", which is no ${noun} in ${others.file}.${suggest(baseName, others.services.keys())}`;
      throw new ComposeError("invalid", message, place);
    }
    this.#reading.countTree(base, place);
    const own = { ...withChild(service, "extends", undefined), tag: undefined };
    const merged = {
      ...merge(shape, untagged(base), own),
      place: service.place,
      tag: service.tag,
    };
    bases.services.set(name, merged);
    return merged;
  }

  async #readBases(
    file: string,
    { section, sources, files }: ExtendsScope,
    place: SourceLocation,
  ): Promise<BaseServices> {
    const known = files.get(file);
    if (known !== undefined) return known;
    let root: Node | undefined;
    for (const document of await this.#expand(
      file,
      { ...sources, directory: dirname(file) },
      place,
    )) {
      root = merge(project, root, document);
    }
    const bases = { file, services: new Map(entriesOf(root, section)) };
    files.set(file, bases);
    return bases;
  }
}

function entriesOf(root: Node | undefined, key: string): ReadonlyMap<string, Node> {
  const section = childOf(root, key);
  return section?.kind === "mapping" ? section.entries : new Map();
}

function requireLocalPath(file: string, place: SourceLocation): string {
  if (isRemote(file)) {
    throw new ComposeError(
      "not-found",
      `${file} is not on this machine. Download it, and name the copy.`,
      place,
    );
  }
  return file;
}

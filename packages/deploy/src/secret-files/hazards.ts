// A secret file that a deployment would send is a hazard. It is not left out instead: a service may
// need it, and a folder must give the same bundle on every machine.
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { HazardJson, StackSpecJson } from "@waggle/client";
import type { Project } from "@waggle/compose";
import type { FolderVolume, Source } from "@waggle/compose/stack";
import { type IgnoreRule, isCoveredBy, readIgnoreFile } from "../artifacts/dockerignore.ts";
import { noticeForPaths } from "../artifacts/notices.ts";
import { isNeverPacked } from "../bundles.ts";
import type { Deployment } from "../deployment.ts";
import { isTracked } from "../git-files.ts";
import { type BuildNode, buildsIn, loadBuildGraph } from "../images/build-graph.ts";
import { isRemote } from "../images/build-plan.ts";
import { readDockerfile } from "../images/build-with-engine.ts";
import { copiedPathsOf, shippedPathsOf } from "../images/dockerfile-images.ts";
import { type BuildSource, createBuilders } from "../images/engines.ts";
import { SECRET_SEARCH_BYTES_MAX } from "../limits.ts";
import { failureOf } from "../source-failure.ts";
import { ignoreAbsence } from "../absence.ts";
import { recognize } from "./recognize.ts";
import { type SecretFile, SecretSearch } from "./search.ts";

const CODE = "secret-file";

/** A local folder whose files go into an image, a bundle or a volume. */
interface SentFolder {
  /** The source or volume that gets the files. */
  readonly subject: string;
  readonly path: string;
  /** Completes "these secret files would". */
  readonly fate: string;
  /** The `.dockerignore` that applies, if one can. It need not exist. */
  readonly ignoreFile?: string;
  readonly isSent: (file: SecretFile) => boolean | Promise<boolean>;
  /** Whether a build gets the file, and could pass it on to its image. */
  readonly mayBeSent?: (file: SecretFile) => boolean;
}

/**
 * The hazards of the secret files in build contexts and bundles.
 * @param all - All sources of the project. A build may need the image of one that is not shipped.
 */
export async function secretsInSources(
  deployment: Deployment,
  project: Project,
  sources: readonly Source[],
  all: readonly Source[],
): Promise<HazardJson[]> {
  const builds = all.filter((source) => source.kind === "build");
  const folders: SentFolder[] = [];
  for (const source of sources) {
    if (source.kind === "folder") folders.push(bundleOf(source));
    if (source.kind !== "build") continue;
    try {
      folders.push(...(await contextsOf(deployment, source, builds)));
    } catch (cause) {
      throw failureOf(source, cause);
    }
  }
  return hazardsOf(deployment, project, folders);
}

/** The hazard of the secret files in a folder that fills a volume. */
export function secretsInVolume(
  deployment: Deployment,
  project: Project,
  { name, path }: FolderVolume,
): Promise<HazardJson[]> {
  const isSent = ({ isSuspected }: SecretFile): boolean => isSuspected !== true;
  return hazardsOf(deployment, project, [
    { subject: name, path, fate: "enter the volume", isSent },
  ]);
}

/** A hazard for each config whose content is a secret. */
export function secretsInConfigs({ Configs = [] }: StackSpecJson): HazardJson[] {
  return Configs.flatMap(({ Name, Data = "" }) => {
    const start = Buffer.from(Data, "base64").subarray(0, SECRET_SEARCH_BYTES_MAX);
    const secret = recognize(start, Name);
    if (secret === undefined || secret.isSuspected === true) return [];
    const Message = `${Name}: this config holds ${secret.what}, and would be shown to all who may list configs. Give the file to the service under \`secrets\`.`;
    return { Code: CODE, Message };
  });
}

/** Searches the folders. What is not certain to be sent, or to be secret, gets a warning. */
async function hazardsOf(
  deployment: Deployment,
  project: Project,
  folders: readonly SentFolder[],
): Promise<HazardJson[]> {
  const search = await SecretSearch.open(deployment, project);
  const show = (path: string): string => relative(project.directory, path);
  const said = new Set<string>();
  const hazards: HazardJson[] = [];
  for (const folder of folders) {
    const { subject, path, fate, ignoreFile } = folder;
    const describe = (files: readonly SecretFile[], what: string, advice: string): string[] => {
      const names = files.map((file) => `${show(join(path, file.name)) || "."} (${file.what})`);
      return noticeForPaths(names, what)
        .filter((text) => !said.has(text) && said.add(text))
        .map((text) => `${subject}: ${text}. ${advice}.`);
    };
    const { sent, doubtful, unreadable } = await searchFolder(deployment, search, folder);
    const adviceFor = (files: readonly SecretFile[]) =>
      adviceOf(files, ignoreFile && show(ignoreFile));
    for (const Message of describe(sent, `these secret files would ${fate}`, adviceFor(sent))) {
      hazards.push({ Code: CODE, Message });
    }
    const warnings = [
      ...describe(
        doubtful,
        "warning: the build gets these secret files, and can copy them into the image",
        adviceFor(doubtful),
      ),
      ...describe(
        unreadable,
        "warning: these paths could not be read, so they were not searched for secrets",
        "Make them readable, or move them out of the folder",
      ),
    ];
    for (const message of warnings) deployment.emit({ type: "warning", message });
  }
  return hazards;
}

async function searchFolder(
  deployment: Deployment,
  search: SecretSearch,
  { path, ignoreFile, isSent, mayBeSent }: SentFolder,
): Promise<Record<"sent" | "doubtful" | "unreadable", SecretFile[]>> {
  // The upload reports an invalid pattern.
  const rules = await readIgnoreFile(ignoreFile).catch(() => []);
  const result = await search.find(path, rules);
  const [sent, doubtful, unreadable]: [SecretFile[], SecretFile[], SecretFile[]] = [[], [], []];
  for (const file of result.found.filter((each) => !isWanted(rules, each))) {
    const isCertain = await isSent(file);
    if (!isCertain && mayBeSent?.(file) !== true) continue;
    if (file.mayBeSample === true && (await isTracked(deployment, join(path, file.name)))) continue;
    (isCertain ? sent : doubtful).push(file);
  }
  for (const file of result.unreadable.filter((each) => !isWanted(rules, each))) {
    if (mayBeSent?.(file) ?? (await isSent(file))) unreadable.push(file);
  }
  return { sent, doubtful, unreadable };
}

function adviceOf(files: readonly SecretFile[], ignoreFile: string | undefined): string {
  if (ignoreFile === undefined) {
    return "Move them out of the mounted folder. If the service needs one, give it under `secrets`";
  }
  const name = files[0]?.name ?? "";
  const others = files.length > 1 ? ", and likewise for the others" : "";
  return `Add the line \`${name}\` to ${ignoreFile}${others}. To send it on purpose, add \`!${name}\``;
}

/** Whether an exception of the `.dockerignore` names this very file. */
function isWanted(rules: readonly IgnoreRule[], { name }: SecretFile): boolean {
  return rules.some(({ isException, prefix }) => isException && prefix === name);
}

function bundleOf({ name: subject, path, mounted }: Source & { kind: "folder" }): SentFolder {
  const isPacked = ({ name, isInProject }: SecretFile): boolean =>
    !isInProject &&
    !name.split("/").some(isNeverPacked) &&
    !mounted?.volumes.some((volume) => name.startsWith(`${volume}/`));
  const bundle = { subject, path, fate: "enter the bundle, which is not encrypted" };
  if (mounted === undefined) {
    return { ...bundle, ignoreFile: join(path, ".dockerignore"), isSent: isPacked };
  }
  // A private key in a mounted folder is usually the reason for the mount.
  return { ...bundle, isSent: (file) => isPacked(file) && file.isSuspected !== true };
}

/** The local contexts of a build, and of the builds that it needs. */
async function contextsOf(
  deployment: Deployment,
  source: BuildSource,
  all: readonly BuildSource[],
): Promise<SentFolder[]> {
  const folders: SentFolder[] = [];
  const graph = await loadBuildGraph(source, all);
  let onManager: Promise<boolean> | undefined;
  for (const node of buildsIn(graph)) {
    const { name: subject, build } = node.source;
    // The builder reports a missing Dockerfile.
    const local = isRemote(build.context)
      ? undefined
      : await readDockerfile(build).catch(ignoreAbsence);
    const ownIgnoreFile = [local?.ignoreFile].find((file) => file && existsSync(file));
    const contexts = Object.entries({ "": build.context, ...build.additional_contexts });
    for (const [key, path] of contexts.filter(([, context]) => !isRemote(context))) {
      const copied = copiedPathsOf(local?.dockerfile ?? "", key);
      const shipped = shippedPathsOf(local?.dockerfile ?? "", key, build.target);
      folders.push({
        subject,
        path,
        fate: "be sent with the build",
        ignoreFile: (key === "" ? ownIgnoreFile : undefined) ?? join(path, ".dockerignore"),
        // A key of the swarm must not even reach a build cache, or the disk of a manager.
        isSent: ({ name, isOwn = false }) =>
          isCoveredBy(isOwn ? copied : shipped, name) ||
          (isOwn && (onManager ??= buildsOnManager(deployment, graph))),
        mayBeSent: ({ name }) => isCoveredBy(copied, name),
      });
    }
  }
  return folders;
}

/** Whether a manager would get the whole context. Rejects if no Engine fits. */
async function buildsOnManager(deployment: Deployment, node: BuildNode): Promise<boolean> {
  const { chooseBuildTarget } = await import("../images/ship-build.ts");
  const builders = createBuilders(deployment);
  return chooseBuildTarget({ builders, notify: () => undefined }, node)
    .then(
      ({ engine }) => engine.host === undefined,
      (cause: unknown) => Promise.reject(failureOf(node.source, cause)),
    )
    .finally(() => builders.close());
}

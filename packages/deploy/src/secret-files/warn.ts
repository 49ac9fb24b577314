// Names the secret files that a deployment sends. It sends them all the same: a service may need
// one, and a folder must give the same bundle on every machine.
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { StackSpecJson } from "@waggle/client";
import type { Project } from "@waggle/compose";
import type { FolderVolume, Source } from "@waggle/compose/stack";
import { type IgnoreRule, isCoveredBy, readIgnoreFile } from "../artifacts/dockerignore.ts";
import { noticeForPaths } from "../artifacts/notices.ts";
import { isNeverPacked } from "../bundles.ts";
import type { Deployment } from "../deployment.ts";
import { buildsIn, loadBuildGraph } from "../images/build-graph.ts";
import { isRemote } from "../images/build-plan.ts";
import { readDockerfile } from "../images/build-with-engine.ts";
import { copiedPathsOf } from "../images/dockerfile-images.ts";
import type { BuildSource } from "../images/engines.ts";
import { SECRET_SEARCH_BYTES_MAX } from "../limits.ts";
import { recognize } from "./recognize.ts";
import { type SecretFile, SecretSearch } from "./search.ts";

/** A local folder whose files go into an image, a bundle or a volume. */
interface SentFolder {
  /** The source or volume that gets the files. */
  readonly subject: string;
  readonly path: string;
  /** Completes "secret files in FOLDER". */
  readonly fate: string;
  /** The `.dockerignore` that applies, if one can. It need not exist. */
  readonly ignoreFile?: string;
  readonly isReported: (file: SecretFile) => boolean;
}

/**
 * Warns of the secret files in build contexts and bundles.
 * @param all - All sources of the project. A build may need the image of one that is not shipped.
 */
export async function warnOfSecretsInSources(
  deployment: Deployment,
  project: Project,
  sources: readonly Source[],
  all: readonly Source[],
): Promise<void> {
  const builds = all.filter((source) => source.kind === "build");
  const folders: SentFolder[] = [];
  for (const source of sources) {
    if (source.kind === "folder") folders.push(bundleOf(source));
    // The build reports a missing Dockerfile, or a cycle.
    if (source.kind === "build") {
      folders.push(...(await contextsOf(source, builds).catch(() => [])));
    }
  }
  await warn(deployment, project, folders);
}

/** Warns of the secret files in a folder that fills a volume. */
export function warnOfSecretsInVolume(
  deployment: Deployment,
  project: Project,
  { name, path }: FolderVolume,
): Promise<void> {
  const isReported = ({ isSuspected }: SecretFile): boolean => isSuspected !== true;
  return warn(deployment, project, [{ subject: name, path, fate: "enter the volume", isReported }]);
}

/** Warns of each config whose content is a secret. */
export function warnOfSecretsInConfigs(
  { emit }: Deployment,
  { Configs = [] }: StackSpecJson,
): void {
  for (const { Name, Data = "" } of Configs) {
    const start = Buffer.from(Data, "base64").subarray(0, SECRET_SEARCH_BYTES_MAX);
    const secret = recognize(start, Name);
    if (secret === undefined || secret.isSuspected === true) continue;
    const message = `${Name}: warning: this config holds ${secret.what}, and is shown to all who may list configs. Give the file to the service under \`secrets\``;
    emit({ type: "warning", message });
  }
}

async function warn(
  deployment: Deployment,
  project: Project,
  folders: readonly SentFolder[],
): Promise<void> {
  const search = await SecretSearch.open(deployment, project);
  const show = (path: string): string => relative(project.directory, path);
  const said = new Set<string>();
  for (const { subject, path, fate, ignoreFile, isReported } of folders) {
    // The upload reports an invalid pattern.
    const rules = await readIgnoreFile(ignoreFile).catch(() => []);
    const { found, unreadable } = await search.find(path, rules);
    const report = (files: readonly SecretFile[], what: string, advice: string): void => {
      const names = files
        .filter((file) => isReported(file) && !isWanted(rules, file))
        .map((file) => `${show(join(path, file.name)) || "."} (${file.what})`);
      for (const text of noticeForPaths(names, `warning: ${what}`)) {
        if (said.has(text)) continue;
        said.add(text);
        deployment.emit({ type: "warning", message: `${subject}: ${text}. ${advice}` });
      }
    };
    const advice =
      ignoreFile === undefined
        ? "Move them out of the mounted folder. If the service needs one, give it under `secrets`"
        : `Move them out of the folder, or list them in ${show(ignoreFile)}. To send one on purpose, list it there as \`!NAME\``;
    report(found, `these secret files ${fate}`, advice);
    report(
      unreadable,
      "these paths could not be read, so they were not searched for secrets",
      "Make them readable, or move them out of the folder",
    );
  }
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
    return { ...bundle, ignoreFile: join(path, ".dockerignore"), isReported: isPacked };
  }
  // A private key in a mounted folder is usually the reason for the mount.
  return { ...bundle, isReported: (file) => isPacked(file) && file.isSuspected !== true };
}

/** The local contexts of a build, and of the builds that it needs. */
async function contextsOf(source: BuildSource, all: readonly BuildSource[]): Promise<SentFolder[]> {
  const folders: SentFolder[] = [];
  for (const node of buildsIn(await loadBuildGraph(source, all))) {
    const { name: subject, build } = node.source;
    const local = isRemote(build.context) ? undefined : await readDockerfile(build);
    const ownIgnoreFile = [local?.ignoreFile].find((file) => file && existsSync(file));
    const contexts = Object.entries({ "": build.context, ...build.additional_contexts });
    for (const [key, path] of contexts.filter(([, context]) => !isRemote(context))) {
      const copied = copiedPathsOf(local?.dockerfile ?? "", key);
      folders.push({
        subject,
        path,
        fate: "are in the build context, and can enter the image",
        ignoreFile: (key === "" ? ownIgnoreFile : undefined) ?? join(path, ".dockerignore"),
        // A stray key needs no COPY to be named: the base image may have one under ONBUILD.
        isReported: ({ name, isSuspected, isInProject }) =>
          isCoveredBy(copied, name) || (isSuspected !== true && !isInProject),
      });
    }
  }
  return folders;
}

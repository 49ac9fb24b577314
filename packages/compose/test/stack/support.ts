import { chmod, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { ContainerSpecJson, ServiceSpecJson, StackSpecJson } from "@waggle/client";
import { onTestFinished } from "vitest";
import { formatNotice, isComposeError, loadProject } from "../../src/index.ts";
import {
  type DeployedResources,
  type Source,
  type TranslateOptions,
  type Translation,
  translateProject,
} from "../../src/stack/index.ts";

/** Files by their path: content, or content and mode. A path that ends with `/` is a folder. */
type Folder = Readonly<Record<string, string | readonly [string, number]>>;

export interface Translated extends Pick<
  Translation,
  "volumes" | "hazards" | "locateRefusal" | "volumesFrom"
> {
  readonly stack: StackSpecJson;
  /** Such as `3: services.web.pid: …`. */
  readonly notices: readonly string[];
  readonly sources: readonly Source[];
  readonly service: (key: string) => ServiceSpecJson;
  readonly container: (key: string) => ContainerSpecJson;
}

/** Translates the project `shop`. The reference of each source is its kind and name. */
export async function translate(
  text: string,
  folder: Folder = {},
  deployed?: DeployedResources,
  options?: TranslateOptions,
): Promise<Translated> {
  const parent = await mkdtemp(join(tmpdir(), "waggle-compose-"));
  onTestFinished(() => rm(parent, { recursive: true }));
  const directory = join(parent, "shop");
  for (const [name, file] of Object.entries<Folder[string]>({ "compose.yaml": text, ...folder })) {
    const [path, [content, mode]] = [
      join(directory, name),
      typeof file === "string" ? [file, 0o644] : file,
    ];
    await mkdir(name.endsWith("/") ? path : dirname(path), { recursive: true });
    if (!name.endsWith("/")) await writeFile(path, content).then(() => chmod(path, mode));
  }
  const short = (message: string): string =>
    message.replaceAll(`${directory}/compose.yaml:`, "").replaceAll(directory, "DIR");
  const project = await loadProject({ directory, env: { HOME: "/home/me", HERE: directory } });
  const { notices, sources, toSpec, volumes, hazards, locateRefusal, volumesFrom } =
    await translateProject(project, deployed, options).catch((error: unknown) => {
      throw isComposeError(error) ? Object.assign(error, { message: short(error.message) }) : error;
    });
  const references = new Map(sources.map((source) => [source, `${source.kind} ${source.name}`]));
  const stack = JSON.parse(JSON.stringify(toSpec(references))) as StackSpecJson;
  const service = (key: string): ServiceSpecJson =>
    stack.Services.find(({ Spec }) => Spec.Name === `shop_${key}`)!.Spec;
  return {
    stack,
    notices: notices.map((notice) => short(formatNotice(notice))),
    sources,
    volumes,
    hazards,
    locateRefusal,
    volumesFrom,
    service,
    container: (key) => service(key).TaskTemplate.ContainerSpec,
  };
}

/** A file with the one service `web`, whose keys are in YAML's flow style. */
export function web(keys: string, rest = ""): string {
  return `services:\n  web: { ${keys.includes("image: process") ? "" : "image: nginx, "}${keys} }\n${rest}`;
}

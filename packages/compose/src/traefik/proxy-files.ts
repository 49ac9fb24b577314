// Reads the configuration files that a project mounts in its Traefik service.
import { readdir, stat } from "node:fs/promises";
import { join, posix } from "node:path";
import { isComposeError } from "../errors.ts";
import { nodeFileSystem } from "../file-system.ts";
import { LoadContext } from "../load-context.ts";
import type { ComposeModel } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import { isScalar, type Node } from "../tree.ts";
import { parseYaml } from "../yaml/parse.ts";
import type { Setting } from "./settings.ts";

/** A file on this machine, or the `content` of a config. */
export interface MountedFile {
  readonly file: string;
  readonly content?: string | undefined;
}

/** What a file contributes. */
export interface FileSettings {
  readonly settings: readonly (readonly [string, Setting])[];
  /** Set if the file is missing, in TOML, or a template. */
  readonly unread?: "may-protect" | "missing" | "harmless";
}

/** Words of the settings that restrict access to routers which do not name them. */
const PROTECTION = /^[^#\n]*(?:middlewares\s*[=:]|auth\b|white_?list|clientca)/im;

/** Maps the paths in a container to their sources. */
export function mountsOf(model: ComposeModel, service: Service): Map<string, MountedFile> {
  const mounts = new Map<string, MountedFile>();
  for (const { type, source = "", target = "" } of service.volumes ?? []) {
    if (type === "bind") mounts.set(posix.resolve("/", target), { file: source });
  }
  for (const [section, folder] of [
    ["configs", "/"],
    ["secrets", "/run/secrets"],
  ] as const) {
    for (const { source = "", target = source } of service[section] ?? []) {
      const { file, content } = model[section]?.[source] ?? {};
      if ((file ?? content) === undefined) continue;
      mounts.set(posix.resolve(folder, target), { file: file ?? `${section}.${source}`, content });
    }
  }
  return mounts;
}

/** The source of a path in a container, if it is mounted. */
export function sourceOf(
  mounts: ReadonlyMap<string, MountedFile>,
  path: string,
): MountedFile | undefined {
  const absolute = posix.resolve("/", path);
  for (let folder = absolute; folder !== "/"; folder = posix.dirname(folder)) {
    const mount = mounts.get(folder);
    if (mount) return { ...mount, file: join(mount.file, posix.relative(folder, absolute)) };
  }
  return undefined;
}

/**
 * The paths of the configuration files in a folder of a container, and in those below it. Undefined
 * if the project does not have the folder. An inner mount that cannot be listed is included itself,
 * so that it counts as a missing file.
 */
export async function listFolder(
  mounts: ReadonlyMap<string, MountedFile>,
  path: string,
): Promise<string[] | undefined> {
  const folder = posix.resolve("/", path);
  const source = sourceOf(mounts, folder);
  const names = source && (await readdir(source.file, { recursive: true }).catch(() => undefined));
  const inner = [...mounts.keys()].filter((each) => each.startsWith(`${folder}/`));
  if (names === undefined && (source !== undefined || inner.length === 0)) return undefined;
  const paths = new Set(names?.map((name) => posix.join(folder, name)).filter(isConfiguration));
  for (const each of inner) {
    const found = isConfiguration(each) ? [each] : await listFolder(mounts, each);
    if (found === undefined && !(await isFile(mounts.get(each)))) paths.add(each);
    for (const file of found ?? []) paths.add(file);
  }
  return [...paths].sort();
}

async function isFile({ file = "", content }: Partial<MountedFile> = {}): Promise<boolean> {
  return (
    content !== undefined || (await stat(file).catch(() => undefined))?.isDirectory() === false
  );
}

function isConfiguration(path: string): boolean {
  return /\.(?:ya?ml|toml)$/.test(path);
}

/** Reads a YAML file of Traefik. */
export async function readSettings(source: MountedFile | undefined): Promise<FileSettings> {
  if (source === undefined) return { settings: [], unread: "missing" };
  const reading = new LoadContext(nodeFileSystem);
  let text = source.content;
  try {
    text ??= await reading.read(source.file);
    if (!source.file.endsWith(".toml") && !text.includes("{{")) {
      return { settings: parseYaml(text, source.file, reading).flatMap((root) => flatten(root)) };
    }
  } catch (error) {
    if (!isComposeError(error)) throw error;
  }
  if (text === undefined) return { settings: [], unread: "missing" };
  return { settings: [], unread: PROTECTION.test(text) ? "may-protect" : "harmless" };
}

/** Gives each value the name and form that it would have as a label. */
function flatten(node: Node, path: readonly string[] = []): [string, Setting][] {
  const name = path.join(".");
  const leaf = (value: string): [string, Setting][] => [
    [name.toLowerCase(), { name, value, place: node.place }],
  ];
  if (isScalar(node)) return leaf(node.text);
  if (node.kind === "list" && node.items.every(isScalar)) {
    return leaf(node.items.map(({ text }) => text).join(","));
  }
  const children = node.kind === "list" ? [...node.items.entries()] : [...node.entries];
  if (children.length === 0) return leaf("true");
  return children.flatMap(([key, child]) => flatten(child, [...path, String(key)]));
}

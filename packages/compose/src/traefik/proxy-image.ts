// Reads what the Dockerfile of a service says about a Traefik in its image.
import { basename, join, posix, resolve } from "node:path";
import type { Service } from "../model/service.ts";
import { splitCommand } from "../shapes/command.ts";
import { isPreparation } from "./proxy-command.ts";
import { type MountedFile, readText, statOf } from "./proxy-files.ts";

/** The image of a service, as far as the project shows it. */
export interface Image {
  /** The image that it is, or that its Dockerfile starts from. */
  base: string;
  readonly files: Map<string, MountedFile>;
  readonly environment: Map<string, string>;
  folder: string;
  entrypoint?: readonly string[];
  command?: readonly string[] | undefined;
  /** What may have changed the image in an unknown way. */
  unread?: string;
}

const NO_FILES = /^(?:EXPOSE|LABEL|MAINTAINER|USER|HEALTHCHECK|STOPSIGNAL|VOLUME|SHELL|ARG)$/;

/** Follows the instructions of the stage that is built. */
export async function readImage({ image = "", build }: Service): Promise<Image> {
  if (build === undefined) return imageFrom(image);
  const { context, dockerfile = "Dockerfile", dockerfile_inline: inline, args, target } = build;
  const text = inline ?? (await readText({ file: resolve(context, dockerfile) }));
  if (text === undefined) return { ...imageFrom(image), unread: "its Dockerfile is not here" };
  const stages = new Map<string, Image>();
  const values = new Map<string, string>();
  let stage = imageFrom("");
  for (const [instruction, rest] of instructionsOf(text)) {
    if (instruction === "FROM") {
      if (target !== undefined && stages.has(target.toLowerCase())) break;
      const [written = "", , name = ""] = wordsOf(rest).filter((word) => !word.startsWith("--"));
      const base = written.replace(/\$\{?(\w+)\}?/g, (all, key: string) => values.get(key) ?? all);
      stage = structuredClone(stages.get(base.toLowerCase())) ?? imageFrom(base);
      stages.set(name.toLowerCase(), stage);
    } else if (instruction === "ARG") {
      for (const [name, value] of pairsOf(rest)) values.set(name, args?.[name] ?? value);
    } else if (!(await follow(stage, instruction, rest, context))) {
      stage.unread ??= `${instruction} in its Dockerfile may change Traefik's configuration`;
    }
  }
  return stage;
}

function imageFrom(base: string): Image {
  return { base, files: new Map(), environment: new Map(), folder: "/" };
}

/** Applies an instruction. Returns false if its effect is unknown. */
async function follow(
  image: Image,
  instruction: string,
  rest: string,
  context: string,
): Promise<boolean> {
  const command = listOf(rest) ?? ["sh", "-c", rest];
  switch (instruction) {
    case "ENTRYPOINT":
      image.entrypoint = command;
      return true;
    case "CMD":
      image.command = command;
      return true;
    case "WORKDIR":
      image.folder = posix.resolve(image.folder, rest);
      return !rest.includes("$");
    case "ENV":
      for (const [name, value] of pairsOf(rest)) image.environment.set(name, value);
      return !/\bTRAEFIK_.*\$/.test(rest);
    case "RUN":
      return isPreparation(rest);
    case "COPY":
    case "ADD":
      return copy(image, rest, context);
    default:
      return NO_FILES.test(instruction);
  }
}

async function copy({ files, folder }: Image, line: string, context: string): Promise<boolean> {
  const [, options = "", operands = ""] = /^((?:--\S+\s+)*)(.*)/.exec(line) ?? [];
  const sources = [...(listOf(operands) ?? operands.split(/\s+/))];
  const destination = sources.pop() ?? "";
  const isPlain = !/--(?!chown|chmod|link)/.test(options);
  for (const source of sources) {
    const isKnown = isPlain && !/[*?[$:<]|\.(?:tar|t?gz|xz|bz2)$/.test(source);
    const file = isKnown ? join(context, source) : undefined;
    const isFolder = file === undefined || (await statOf(file))?.isDirectory() === true;
    const name = !isFolder && /(?:^|\/)\.?$/.test(destination) ? basename(source) : "";
    const path = posix.resolve(folder, destination, name);
    // Folders are merged, and mounts cannot express that.
    const isMerged = [...files.keys()].some((each) => `${each}/`.startsWith(posix.join(path, "/")));
    if (isFolder && isMerged) return false;
    files.set(path, { file });
  }
  return !destination.includes("$");
}

function instructionsOf(dockerfile: string): [instruction: string, rest: string][] {
  const text = dockerfile.replace(/^\s*#.*\n?/gm, "").replace(/\\[ \t]*\n/g, "");
  return [...text.matchAll(/^[ \t]*(\S+)[ \t]*(.*)/gm)].map(([, name = "", rest = ""]) => [
    name.toUpperCase(),
    rest.trim(),
  ]);
}

/** Reads the form `["a", "b"]`. */
function listOf(text: string): string[] | undefined {
  const isList = /^\[\s*(?:"(?:[^"\\\t]|\\["\\/nt])*"\s*(?:,\s*(?=")|(?=\])))*\]$/.test(text);
  return isList ? (JSON.parse(text) as string[]) : undefined;
}

function wordsOf(text: string): string[] {
  return splitCommand(text)?.words ?? text.split(/\s+/);
}

/** Reads `A=1 B=2`, and the older `A 1`. */
function pairsOf(text: string): [name: string, value: string][] {
  const [first = "", ...others] = wordsOf(text);
  if (!first.includes("=")) return [[first, others.join(" ")]];
  return [first, ...others].map((word) => [word.replace(/=.*/s, ""), word.replace(/^[^=]*=?/, "")]);
}

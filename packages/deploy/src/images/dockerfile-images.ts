const VARIABLE = /\$(?:(\w+)|\{(\w+)(?:(:?[-+?])((?:[^{}]|\{[^}]*\})*))?\})/g;

/**
 * An instruction, and the lines of its here-document. Those may begin with `from`, as in Python and
 * SQL.
 */
const HEREDOC = /^(.*\s<<-?["']?(\w+)\b.*)$[^]*?^\t*\2$/gm;

/**
 * The images that a Dockerfile names up to the stage `target`: its bases, the sources of
 * `COPY --from` and of mounts, and its `syntax`.
 */
export function imagesOf(
  dockerfile: string,
  args: Readonly<Record<string, string>>,
  target?: string,
): string[] {
  const images = new Set(/^#\s*syntax\s*=\s*(\S+)/im.exec(dockerfile)?.slice(1));
  const stages = new Set<string>();
  const values = globalArgumentsOf(dockerfile, args);
  const add = (word: string): void => {
    const name = expand(word, values);
    // A number is the index of a stage.
    if (!/^(?:\d*|scratch)$/.test(name) && !stages.has(name.toLowerCase())) images.add(name);
  };
  for (const [instruction = "", ...words] of instructionsOf(dockerfile)) {
    if (/^FROM$/i.test(instruction)) {
      if (target && stages.has(target.toLowerCase())) break;
      const [image = "", , stage = ""] = words.filter((word) => !word.startsWith("--"));
      add(image);
      stages.add(stage.toLowerCase());
    } else {
      for (const word of words) add(/^--(?:mount=(?:.*,)?)?from=([^,]+)/.exec(word)?.[1] ?? "");
    }
  }
  return [...images];
}

/** The image on which the stage `target` is built, also through other stages. Default: the last. */
export function baseImageOf(
  dockerfile: string,
  args: Readonly<Record<string, string>>,
  target?: string,
): string | undefined {
  return firstFromOf(dockerfile, args, target)?.image;
}

/**
 * Replaces the image of {@link baseImageOf}.
 * @throws Error if its name is split over several lines.
 */
export function withBaseImage(
  dockerfile: string,
  args: Readonly<Record<string, string>>,
  target: string | undefined,
  image: string,
): string {
  const { word = "" } = firstFromOf(dockerfile, args, target) ?? {};
  const from = String.raw`(?<=^\s*FROM(?:[\s\\]+--\S+)*[\s\\]+)${RegExp.escape(word)}(?![^\s\\])`;
  const text = dockerfile.replace(new RegExp(from, "gim"), () => image);
  if (baseImageOf(text, args, target) === image) return text;
  throw new Error(`its base image cannot be kept. Write \`FROM ${word}\` on one line`);
}

/** The operand of the `FROM` with which the stage begins, as it is written and as it is meant. */
function firstFromOf(
  dockerfile: string,
  args: Readonly<Record<string, string>>,
  target: string | undefined,
): { word: string; image: string } | undefined {
  const values = globalArgumentsOf(dockerfile, args);
  const stages = new Map<string, { word: string; image: string }>();
  let last;
  for (const words of instructionsOf(dockerfile)) {
    if (!/^FROM$/i.test(words[0] ?? "")) continue;
    const [, word = "", , stage] = words.filter((each) => !each.startsWith("--"));
    const image = expand(word, values);
    last = stages.get(image.toLowerCase()) ?? { word, image };
    if (stage !== undefined) stages.set(stage.toLowerCase(), last);
  }
  return target ? stages.get(target.toLowerCase()) : last;
}

/** The values of the arguments before the first stage, which `FROM` can use. */
function globalArgumentsOf(
  dockerfile: string,
  args: Readonly<Record<string, string>>,
): Map<string, string> {
  const values = new Map<string, string>();
  for (const [instruction = "", ...words] of instructionsOf(dockerfile)) {
    if (/^FROM$/i.test(instruction)) break;
    if (!/^ARG$/i.test(instruction)) continue;
    for (const [name = "", ...value] of words.map((word) => word.split("="))) {
      values.set(name, args[name] ?? expand(value.join("="), values));
    }
  }
  return values;
}

/**
 * The patterns of the paths that any stage copies or mounts from a context. A path with a variable
 * counts as the whole context.
 * @param context - The name of an additional context, or empty for the main one.
 */
export function copiedPathsOf(dockerfile: string, context: string): string[] {
  const paths = instructionsOf(dockerfile).flatMap(([instruction = "", ...words]) =>
    /^RUN$/i.test(instruction)
      ? words.flatMap((word) => mountedPath(word, context) ?? [])
      : sourcesOf([instruction, ...words], context),
  );
  return paths.map((path) => (path.includes("$") ? "." : path));
}

/**
 * The patterns of the paths of a context that are certain to be in the image: those that the stage
 * `target` copies, or a stage that it is based on. Default: the last stage.
 */
export function shippedPathsOf(dockerfile: string, context: string, target?: string): string[] {
  const stages = new Map<string, string[]>();
  let paths: string[] = [];
  for (const words of instructionsOf(dockerfile)) {
    if (/^FROM$/i.test(words[0] ?? "")) {
      const [, base = "", , stage] = words.filter((word) => !word.startsWith("--"));
      paths = [...(stages.get(base.toLowerCase()) ?? [])];
      if (stage !== undefined) stages.set(stage.toLowerCase(), paths);
    } else if (!words.some((word) => word.startsWith("--exclude="))) {
      paths.push(...sourcesOf(words, context).filter((path) => !path.includes("$")));
    }
  }
  return target ? (stages.get(target.toLowerCase()) ?? []) : paths;
}

/** The sources of an instruction, if it is a `COPY` or `ADD` from this context. */
function sourcesOf([instruction = "", ...words]: readonly string[], context: string): string[] {
  const from = words.find((word) => word.startsWith("--from="))?.slice("--from=".length) ?? "";
  if (!/^(?:COPY|ADD)$/i.test(instruction) || from !== context) return [];
  const operands = words.filter((word) => !word.startsWith("--")).join(" ");
  const parts = operands.match(/^\[\s*"/.test(operands) ? /"[^"]*"/g : /\S+/g) ?? [];
  return parts.slice(0, -1).map((part) => part.replace(/["']/g, ""));
}

/** The source of an option of `RUN`, if it is a bind mount from this context. */
function mountedPath(word: string, context: string): string | undefined {
  const [, text] = /^--mount=(.*)/.exec(word) ?? [];
  if (text === undefined) return undefined;
  const options = Object.fromEntries(
    text.split(",").map((each) => each.split("=")),
  ) as MountOptions;
  const { type = "bind", from = "", src = ".", source = src } = options;
  return type === "bind" && from === context ? source : undefined;
}

/** Whether a Dockerfile has this instruction, also after `ONBUILD`. */
export function hasInstruction(dockerfile: string, name: string): boolean {
  return instructionsOf(dockerfile.toUpperCase()).some(
    ([first, second]) => (first === "ONBUILD" ? second : first) === name,
  );
}

/** The words of each instruction. */
function instructionsOf(dockerfile: string): string[][] {
  return dockerfile
    .replace(/^\s*#.*\n/gm, "")
    .replace(/\\[ \t]*\r?\n/g, "")
    .replace(HEREDOC, "$1")
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
}

function expand(word: string, values: ReadonlyMap<string, string>): string {
  const replace = (
    _: string,
    ...[plain, braced = "", operator = "", other = ""]: CaptureGroups
  ): string => {
    const value = values.get(plain ?? braced) ?? "";
    if (operator.endsWith("+")) return value && expand(other, values);
    return value || expand(other, values);
  };
  return word.replace(/["']/g, "").replace(VARIABLE, replace);
}

type MountOptions = Partial<Record<string, string>>;

type CaptureGroups = (string | undefined)[];

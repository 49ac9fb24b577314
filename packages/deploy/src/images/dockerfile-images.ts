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
  const values = new Map<string, string>();
  const add = (word: string): void => {
    const name = expand(word, values);
    // A number is the index of a stage.
    if (!/^(?:\d*|scratch)$/.test(name) && !stages.has(name.toLowerCase())) images.add(name);
  };
  const lines = dockerfile
    .replace(/^\s*#.*\n/gm, "")
    .replace(/\\[ \t]*\r?\n/g, "")
    .replace(HEREDOC, "$1");
  let isInStage = false;
  for (const line of lines.split("\n")) {
    const [instruction = "", ...words] = line.trim().split(/\s+/);
    if (/^FROM$/i.test(instruction)) {
      if (target && stages.has(target.toLowerCase())) break;
      const [image = "", , stage = ""] = words.filter((word) => !word.startsWith("--"));
      add(image);
      stages.add(stage.toLowerCase());
      isInStage = true;
    } else if (/^ARG$/i.test(instruction) && !isInStage) {
      for (const [name = "", ...value] of words.map((word) => word.split("="))) {
        values.set(name, args[name] ?? expand(value.join("="), values));
      }
    } else {
      for (const word of words) add(/^--(?:mount=(?:.*,)?)?from=([^,]+)/.exec(word)?.[1] ?? "");
    }
  }
  return [...images];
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

type CaptureGroups = (string | undefined)[];

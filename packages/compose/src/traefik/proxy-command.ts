// Reads the flags that the command of a container gives to Traefik.
import { splitCommand } from "../shapes/command.ts";
import type { Setting, Settings } from "./settings.ts";

/** A word of a command, and where it is written. */
export type Word = Omit<Setting, "name">;

/** The program, and the script of the official image that runs it. */
const PROGRAM = /^(?:(?:.*\/)?traefik|\/entrypoint\.sh|exec)$/;
const SHELL = /^(?:.*\/)?(?:ba|a|da)?sh$/;
/** The commands that cannot change what Traefik reads. */
const PREPARATION =
  /^(?:mkdir|touch|chmod|chown|sleep|echo|apk|adduser|addgroup|update-ca-certificates|set -\w+$|export(?!.*\b(?:TRAEFIK_|HOME=|XDG_)))(?: |$)/;
/** The flags whose values Traefik joins if they are repeated. */
const LIST = /^entrypoints$|\.(?:middlewares|trustedips)$/;

/** Whether a script only does things such as creating folders. */
export function isPreparation(script: string): boolean {
  return commandsOf(script)?.every((words) => PREPARATION.test(words.join(" "))) === true;
}

/**
 * Reads `--name=value`, `--name value` and `--name`, also within the script of a shell. Returns
 * `undefined` if the command may do more than start Traefik with these.
 */
export function readFlags(command: readonly Word[]): Settings | undefined {
  const start = command.findIndex(({ value }) => !PROGRAM.test(value));
  const words = start < 0 ? [] : command.slice(start);
  const [program, option, script] = words;
  if (script && SHELL.test(program?.value ?? "") && /^-\w*c$/.test(option?.value ?? "")) {
    const commands = commandsOf(script.value)?.filter((each) => !PREPARATION.test(each.join(" ")));
    const [only = [], other] = commands ?? [];
    // The shell replaces variables with values that the project may not show.
    const isExpanded = only.some((word) =>
      /^(?!--(?:certificatesresolvers|log)\.).*\$/i.test(word),
    );
    if (only.length === 0 || other || isExpanded) return undefined;
    return readFlags(only.map((value) => ({ ...script, value })));
  }
  const flags = new Map<string, Setting>();
  for (let word = words.shift(); word; word = words.shift()) {
    const [, name, inline] = /^--?([^=\s]+)(?:=(.*)|\s*)$/s.exec(word.value) ?? [];
    if (name === undefined) return undefined;
    const hasNext = inline === undefined && /^[^-]/.test(words[0]?.value ?? "");
    const next = hasNext ? words.shift() : undefined;
    const key = name === "c" ? "configfile" : name.toLowerCase();
    const earlier = LIST.test(key) ? flags.get(key) : undefined;
    const { value, place, references = [] } = next ?? { ...word, value: inline ?? "true" };
    flags.set(key, {
      name: `--${name}`,
      value: earlier ? `${earlier.value},${value}` : value,
      place,
      references: [...(earlier?.references ?? []), ...references],
    });
  }
  return flags;
}

/** The words of each command. Undefined if the script has a pipe, a redirection or a subshell. */
function commandsOf(script: string): string[][] | undefined {
  const commands: string[][] = [];
  let rest = script
    .replace(/^\s*#.*/gm, "")
    .replaceAll("\\\n", " ")
    .replaceAll("\n", ";");
  while (rest !== "") {
    const split = splitCommand(rest);
    if (split === undefined || !/^(?:;|&&|$)/.test(split.rest)) return undefined;
    if (split.words.length > 0) commands.push(split.words);
    rest = split.rest.replace(/^(?:;|&&)/, "");
  }
  return commands;
}

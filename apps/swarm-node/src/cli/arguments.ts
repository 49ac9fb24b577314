import { type Command, InvalidArgumentError } from "commander";
import type { Filters } from "@waggle/client";
import type { CliIo } from "../io/cli-io.ts";

const UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/**
 * Reads a duration with units, such as `1m30s` or `0.5s`, as milliseconds. `undefined` for other
 * texts.
 */
export function readDurationMs(text: string): number | undefined {
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h|d)/gy)];
  if (text === "" || parts.map(([part]) => part).join("") !== text) return undefined;
  return parts.reduce((sum, [, count, unit = ""]) => sum + Number(count) * (UNIT_MS[unit] ?? 0), 0);
}

/** Parses a time as Unix seconds. Keeps all fractional digits, because they identify an event. */
export function readTime(text: string): string {
  if (/^\d{1,12}(\.\d{1,9})?$/.test(text)) return text;
  const agoMs = readDurationMs(text);
  if (agoMs !== undefined) return (Math.max(0, Date.now() - agoMs) / 1_000).toFixed(3);
  const timeMs = parseDate(text);
  if (timeMs >= 0) return `${Math.floor(timeMs / 1_000)}${/\.\d{1,9}/.exec(text)?.[0] ?? ""}`;
  throw new InvalidArgumentError(
    "expected a time such as 10m, 1h30m, 2026-11-22T12:00:00Z, or Unix seconds.",
  );
}

/**
 * Reads a date with an optional time, which is local unless it has a zone. `NaN` if there is no
 * such date.
 */
function parseDate(text: string): number {
  const [date = "", day] = /^\d{4}-\d\d-(\d\d)/.exec(text) ?? [];
  // `Date` turns February 30 into a day of March, and reads a date alone as UTC.
  if (new Date(date).getUTCDate() !== Number(day)) return NaN;
  return Date.parse(text === date ? `${date}T00:00` : text);
}

/** Collects `--filter`. */
export function collectFilters(text: string, before: Filters = {}): Filters {
  const [, key, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (key === undefined || value === undefined) {
    throw new InvalidArgumentError("--filter needs key=value, such as label=tier=front.");
  }
  return { ...before, [key]: [before[key] ?? [], value].flat() };
}

/**
 * Reads `--env`. As with docker, a name without `=` takes its value from the environment of this
 * command.
 */
export function withValue(entry: string, env: CliIo["env"]): string {
  const value = !entry.includes("=") && Object.hasOwn(env, entry) ? env[entry] : undefined;
  return value === undefined ? entry : `${entry}=${value}`;
}

/**
 * Reads a program and its arguments, which may follow a `--`.
 * @param after - What precedes them in the command line, for the error.
 * @throws InvalidArgumentError if an option is in the place of the program.
 */
export function readCommandLine(words: readonly string[], after: string): readonly string[] {
  const [first = ""] = words;
  if (first === "--") return words.slice(1);
  if (!first.startsWith("-")) return words;
  throw new InvalidArgumentError(
    `write ${first} before ${after}. Everything after it is the command to run.`,
  );
}

/**
 * Rejects empty arguments, which usually come from an unset shell variable. Only a command to run
 * may contain them.
 */
export function refuseEmptyArguments(command: Command): void {
  command.registeredArguments.forEach((argument, index) => {
    const values = [command.processedArgs[index] as unknown].flat();
    if (argument.name() !== "command" && values.includes("")) {
      throw new InvalidArgumentError(`the argument <${argument.name()}> is empty.`);
    }
  });
}

const BLANK = /\s/;

/**
 * Splits a command into words at spaces outside quotes, as `docker service update --args` does. A
 * backslash escapes the next character, except in single quotes. A word that begins with `#` starts
 * a comment.
 * @throws InvalidArgumentError if a quote is not closed.
 */
export function splitWords(text: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  for (let index = 0; index < text.length; index += 1) {
    const character = text.charAt(index);
    if (character === "\\" && quote !== "'") {
      index += 1;
      if (index === text.length) {
        throw new InvalidArgumentError("there is no character after the last backslash.");
      }
      word = (word ?? "") + text.charAt(index);
    } else if (quote !== "") {
      if (character === quote) quote = "";
      else word = (word ?? "") + character;
    } else if (character === '"' || character === "'") {
      quote = character;
      word ??= "";
    } else if (BLANK.test(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (character === "#" && word === undefined) {
      const end = text.indexOf("\n", index);
      index = end === -1 ? text.length : end;
    } else {
      word = (word ?? "") + character;
    }
  }
  if (quote !== "") throw new InvalidArgumentError(`a quote is not closed: ${quote}.`);
  return word === undefined ? words : [...words, word];
}

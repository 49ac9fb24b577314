import { createHash } from "node:crypto";
import { NAME_LENGTH_MAX } from "./limits.ts";

/** The label by which the docker command line finds the objects of a stack. */
export const STACK_LABEL = "com.docker.stack.namespace";

const HASH_LENGTH = 6;

/** The name itself if the managers accept it, and else {@link distinctName}. */
export function validName(name: string, lengthMax: number): string {
  const isValid = name.length <= lengthMax && /^[a-z\d](?:[\w-]*[a-z\d])?$/i.test(name);
  return isValid ? name : distinctName(name, lengthMax);
}

/** The name of a service in the swarm. */
export function serviceName(stack: string, key: string): string {
  return validName(`${stack}_${key}`, NAME_LENGTH_MAX);
}

/** A valid name that resembles `text`. A hash of all of `text` keeps it apart from similar ones. */
export function distinctName(text: string, lengthMax: number): string {
  const words = text.replaceAll(/_?\W+/g, (gap) => (gap.startsWith("_") ? "_" : "-"));
  const hash = createHash("sha256").update(text).digest("hex").slice(0, HASH_LENGTH);
  const start = words.replace(/^[_-]+/, "").slice(0, lengthMax - HASH_LENGTH - 1);
  return start === "" ? hash : `${start}-${hash}`;
}

const SWARM_FIELD =
  /\{\{(?:[^{}]*[\s(|$-])?\.(?:Service\.(?:ID|Name|Labels)|Node\.(?:ID|Hostname|Platform)|Task\.(?:ID|Name|Slot))\b/;

/**
 * Escapes template syntax. Managers read variables, host names and mounts as Go's templates, and
 * Compose does not. So only a text that names a field of Docker Swarm stays a template. In all
 * others, double braces are quoted.
 */
export function escapeTemplate(text: string): string {
  return !text.includes("{{") || SWARM_FIELD.test(text) ? text : text.replaceAll("{{", '{{"{{"}}');
}

/** Applies {@link escapeTemplate} to all values. */
export function escapeTemplateValues(
  values: Readonly<Record<string, string>>,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values).map(([key, text]) => [key, escapeTemplate(text)]),
  );
}

/** Returns the entries sorted by key, so that the order in a file changes no spec. */
export function sortedEntries<T>(values: Readonly<Record<string, T>> = {}): [string, T][] {
  return Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
}

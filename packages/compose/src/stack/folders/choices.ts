import { resolve } from "node:path";
import type { Project } from "../../model/project.ts";
import type { Diagnostics } from "../diagnostics.ts";
import { STANDBY_KEY } from "../standby-settings.ts";
import { pathWithin, type RelativeMount } from "./paths.ts";

const CHOICES = ["files", "volume", "empty"] as const;

/** A value of `x-folders`. `empty` is a volume that is not seeded from the folder. */
export type FolderChoice = (typeof CHOICES)[number];

/** Reads `x-folders`. The keys of the result are absolute paths. */
export function choicesOf(
  project: Project,
  uses: readonly RelativeMount[],
  root: Diagnostics,
): Map<string, FolderChoice> {
  const choices = new Map<string, FolderChoice>();
  const given = project.model["x-folders"] ?? {};
  for (const [key, service] of Object.entries(project.model.services)) {
    if (service["x-folders"] !== undefined) {
      root.at("services", key, "x-folders").refuse("write it at the top level of the file");
    }
  }
  if (typeof given !== "object" || Array.isArray(given)) {
    root.at("x-folders").refuse("must be a mapping, such as `{ ./data: volume, ./src: files }`");
    return choices;
  }
  for (const [text, value] of Object.entries(given)) {
    const report = root.at("x-folders", text);
    const path = resolve(project.directory, text);
    const type = typeOf(value, report);
    const choice = CHOICES.find((each) => each === type);
    if (choice === undefined) report.refuse("must be files, volume or empty");
    else choices.set(path, choice);
    if (!uses.some((use) => pathWithin(path, use.path) !== undefined)) {
      report.notice("has no effect: no service mounts this as a relative path");
    }
  }
  return choices;
}

/** An entry is a choice, or a mapping with `type` and `x-standby`. */
function typeOf(entry: unknown, report: Diagnostics): unknown {
  if (typeof entry !== "object" || entry === null || Array.isArray(entry)) return entry;
  for (const key of Object.keys(entry).filter((each) => each !== "type" && each !== STANDBY_KEY)) {
    report.at(key).refuse(`unknown key. Write \`type\` or \`${STANDBY_KEY}\``);
  }
  return "type" in entry ? entry.type : "volume";
}

/**
 * Returns the YAML snippet that selects this choice for a path such as `./data`. It includes the
 * `x-folders` key only if pasting it cannot duplicate that key.
 */
export function choiceText({ model }: Project, shown: string, choice: FolderChoice): string {
  const entry = `${/^[\w./-]+$/.test(shown) ? shown : JSON.stringify(shown)}: ${choice}`;
  const mounts = Object.values(model.services).flatMap(({ volumes = [] }) => volumes);
  const paths = new Set(mounts.filter(({ type }) => type === "bind").map(({ source }) => source));
  return paths.size > 1 || "x-folders" in model
    ? `\`${entry}\` under the top-level key \`x-folders\``
    : `\`x-folders: { ${entry} }\``;
}

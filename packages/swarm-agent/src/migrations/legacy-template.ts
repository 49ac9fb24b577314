import { checkFileTemplate, expandPlaceholders } from "@waggle/swarm-state";
import type { FileTemplateOptions } from "@waggle/swarm-state";

const CALL = /\{\{\s*(env|secret|config)\s+(?:"([^"]*)"|`([^`]*)`)\s*\}\}/g;

/**
 * Expands a template by the rules of 0.1.0, the last release that stored any template. It replaced
 * only placeholders and single calls of `env`, `secret` and `config`, so some files worked that Go
 * refuses, such as `{{{.Task.Slot}}}`. Returns `undefined` unless the template is valid only under
 * those rules. No fixture has such a file; `test/docker/files/task-files.test.ts` tests it.
 */
export function expandLegacyTemplate(
  data: Buffer,
  options: FileTemplateOptions,
): Buffer | undefined {
  if (isAcceptedToday(data)) return undefined;
  const text = data.toString("utf8");
  const parts: (string | undefined)[] = [];
  let end = 0;
  for (const { 0: whole, 1: name = "", 2: quoted, 3: raw = "", index } of text.matchAll(CALL)) {
    parts.push(plainOf(text.slice(end, index), options), resultOf(name, quoted ?? raw, options));
    end = index + whole.length;
  }
  parts.push(plainOf(text.slice(end), options));
  return parts.includes(undefined) ? undefined : Buffer.from(parts.join(""));
}

function isAcceptedToday(data: Buffer): boolean {
  try {
    checkFileTemplate(data.toString("latin1"));
    return true;
  } catch {
    return false;
  }
}

/** `undefined` if an action remains. */
function plainOf(text: string, { task, node }: FileTemplateOptions): string | undefined {
  const parts = text.split(/(?<=\}\})/).map((part) => {
    const expanded = expandPlaceholders(part, task, node);
    return expanded === part && part.includes("{{") && part.endsWith("}}") ? undefined : expanded;
  });
  return parts.includes(undefined) ? undefined : parts.join("");
}

function resultOf(
  name: string,
  argument: string,
  { task, node, contentOf }: FileTemplateOptions,
): string | undefined {
  if (name === "secret" || name === "config") {
    const content = contentOf(name, argument);
    return content && Buffer.from(content, "latin1").toString("utf8");
  }
  const entry = task.spec.container.env.find((each) => each.startsWith(`${argument}=`)) ?? "";
  return expandPlaceholders(entry.slice(argument.length + 1), task, node);
}

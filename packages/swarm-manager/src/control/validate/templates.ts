import { bracesAsText, checkFileTemplate, TemplateError, withTemplates } from "@waggle/swarm-state";
import type { FileContent, ServiceSpec } from "@waggle/swarm-state";
import { invalid } from "../../errors.ts";

/**
 * Checks the new templates of a spec, and lists them in the result. Strings that are already in
 * `before` stay templates or plain text, as they were.
 * @throws ControlError `invalid-argument`
 */
export function withValidTemplates(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): ServiceSpec {
  return withTemplateErrors("ContainerSpec", () => withTemplates(spec, before));
}

/**
 * Warns about strings with double braces that are not valid templates. They stay plain text, but
 * may be typos, so the warning gives the reason.
 */
export function templateWarnings(spec: ServiceSpec): readonly string[] {
  const [first, ...others] = bracesAsText(spec);
  if (first === undefined) return [];
  const more = others.length === 0 ? "" : ` So do those of ${others.length} more.`;
  return [
    `The double braces in a text of ${spec.name} stay text, because it is no valid ${first}.${more}` +
      ' To keep them without this warning, write {{"{{"}}.',
  ];
}

/** Validates the template of a secret or config. @throws ControlError `invalid-argument` */
export function validateFileTemplate(kind: "secret" | "config", spec: FileContent): void {
  if (spec.templating === undefined) return;
  withTemplateErrors(`the template of ${kind} ${spec.name}`, () =>
    checkFileTemplate(atob(spec.data)),
  );
}

function withTemplateErrors<T>(subject: string, check: () => T): T {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    const advice =
      error.code === "invalid" ? ' To keep double braces as text, write {{"{{"}}.' : "";
    const message = `${subject}: ${error.message}. Nothing was changed.${advice}`;
    throw invalid(message);
  }
}

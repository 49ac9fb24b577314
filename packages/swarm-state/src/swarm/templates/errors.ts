/**
 * Why a template has no result. Nothing was changed, and a retry fails in the same way.
 *
 * - `invalid`: it is wrong, or uses a part of Go's language that is not supported.
 * - `bad-value`: it does not fit the values of this task, e.g. it reads a label that the service
 *   lacks.
 * - `too-large`: it is beyond a limit.
 */
export type TemplateErrorCode = "invalid" | "bad-value" | "too-large";

/**
 * A template cannot be evaluated. The message never includes a value that the template read, which
 * may be secret.
 */
export class TemplateError extends Error {
  override readonly name = "TemplateError";
  readonly code: TemplateErrorCode;

  constructor(code: TemplateErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

export function invalid(message: string): TemplateError {
  return new TemplateError("invalid", message);
}

/**
 * Adds the line of `source[offset]` to the message of a TemplateError, if the source has several.
 */
export function withLine(error: unknown, source: string, offset: number): unknown {
  if (!(error instanceof TemplateError) || !source.includes("\n")) return error;
  let line = 1;
  for (let at = 0; at < offset; at++) if (source[at] === "\n") line += 1;
  return new TemplateError(error.code, `line ${line}: ${error.message}`);
}

// Recognizes the uses of `redirectRegex` that change only the host name or the scheme.
import type { Settings } from "./settings.ts";

const SAMPLE_PATHS = ["/", "/a/B.c?d=e"];

/**
 * Returns the host name to which the middleware sends the requests for `origin`, with their path.
 * Returns `undefined` if it sends none, or does something else.
 */
export function redirectTarget(options: Settings, origin: string): string | undefined {
  const [first, second] = SAMPLE_PATHS.map((path) => {
    const [, host, rest] =
      /^https?:\/\/([\w.-]+)(.*)/.exec(rewrite(options, origin + path) ?? "") ?? [];
    return rest === path ? host : undefined;
  });
  return first === second ? first : undefined;
}

/** Whether the middleware redirects the root of `origin` or another sample. */
export function isRedirected(options: Settings, origin: string): boolean {
  return SAMPLE_PATHS.some((path) => rewrite(options, origin + path) !== undefined);
}

function rewrite(options: Settings, url: string): string | undefined {
  const replacement = (options.get("replacement")?.value ?? "").replace(/\$\{(\d)\}/g, "$$0$1");
  try {
    const pattern = new RegExp(options.get("regex")?.value ?? "");
    return pattern.test(url) ? url.replace(pattern, replacement) : undefined;
  } catch {
    // Go has syntax that JavaScript lacks.
    return "";
  }
}

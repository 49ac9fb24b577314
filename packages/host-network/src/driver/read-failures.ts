/** A device that another process has already deleted. */
const DELETED = /^link del .*: Cannot find device/;

/**
 * Reads the errors in the output of `ip` or `bridge`, which got `lines` in batch mode. `firstLine`
 * is the number of the first of them.
 */
export function readFailures(
  output: string,
  lines: readonly string[],
  firstLine: number,
): string[] {
  return [...output.matchAll(/((?:.*\n)*?)Command failed -:(\d+)\n/g)]
    .map(([, reason = "", line]) =>
      `${lines[Number(line) - firstLine] ?? ""}: ${reason.trim()}`.trim(),
    )
    .filter((failure) => !DELETED.test(failure));
}

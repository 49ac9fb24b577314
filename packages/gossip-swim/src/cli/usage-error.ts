/** Invalid command-line arguments. Nothing was started. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

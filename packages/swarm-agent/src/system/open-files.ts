const abandoned = new FinalizationRegistry<AsyncDisposableStack>((files) => {
  files.disposeAsync().catch(() => undefined);
});

/**
 * Moves the files of a stack to `owner`, which closes them when it is disposed or garbage
 * collected. A generator needs the latter: its `await using` does not run if its reader never calls
 * `return`, and Node ends the process when it collects an open `FileHandle`.
 */
export function moveFilesTo<T extends object>(
  owner: T,
  opened: AsyncDisposableStack,
): T & AsyncDisposable {
  const files = opened.move();
  abandoned.register(owner, files);
  return Object.assign(owner, { [Symbol.asyncDispose]: () => files.disposeAsync() });
}

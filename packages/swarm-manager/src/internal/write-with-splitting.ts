/**
 * Writes items in one transaction. If they are too large for one log entry, splits them in halves
 * and writes these in order.
 *
 * @returns the results of all writes, in order.
 * @throws errors of `write`, including `too-large` for a single item.
 */
export async function writeWithSplitting<T, R>(
  items: readonly T[],
  write: (part: readonly T[]) => Promise<R>,
): Promise<readonly R[]> {
  try {
    return [await write(items)];
  } catch (error) {
    if (items.length < 2 || !isTooLarge(error)) throw error;
  }
  const middle = items.length >> 1;
  const first = await writeWithSplitting(items.slice(0, middle), write);
  return [...first, ...(await writeWithSplitting(items.slice(middle), write))];
}

/**
 * Whether a store refused a transaction because of its size. Checks only the code, so that it works
 * with any store.
 */
export function isTooLarge(error: unknown): error is Error {
  return error instanceof Error && "code" in error && error.code === "too-large";
}

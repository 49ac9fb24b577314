// The entries of `Caller.stacks`: names, and patterns such as `shop-pr-*`.

/** Whether an entry is a pattern, which is the start of a name and `*`. */
export function isStackPattern(entry: string): boolean {
  return entry.endsWith("*");
}

/**
 * Whether an entry grants a stack. The `*` never matches `_`, which ends the stack's part in the
 * name of a service or volume. A pattern also matches itself.
 */
export function matchesStack(entry: string, stack: string): boolean {
  if (entry === stack) return true;
  if (!isStackPattern(entry)) return false;
  const start = entry.slice(0, -1);
  return stack.startsWith(start) && /^[a-z\d-]+$/i.test(stack.slice(start.length));
}

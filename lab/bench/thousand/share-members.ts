/**
 * Lets the nodes of this process share the objects for equal members of networks. Each node still
 * decodes and checks its own messages. A decoded member takes about 1 kB, and 2,000 workers hold 8
 * million of them.
 */
export function shareMembers(): void {
  const known = new Map<string, unknown>();
  const share = (item: unknown): unknown => {
    const text = JSON.stringify(item);
    if (!known.has(text)) known.set(text, item);
    return known.get(text);
  };
  const parse = JSON.parse;
  JSON.parse = (text, reviver) => {
    const value = parse(text, reviver) as { dependencies?: unknown } | null;
    if (Array.isArray(value?.dependencies)) value.dependencies = value.dependencies.map(share);
    return value;
  };
}

import type { Service, View } from "@waggle/swarm-state";

/** The state before a deployment, and after its dry run. */
export type BeforeAndAfter = Readonly<Record<"before" | "after", View>>;

/**
 * Whether `next` is the service `old`, or could be that service under a new name. Only hazards may
 * rely on this.
 */
export function mayBeSuccessor(
  { before, after }: BeforeAndAfter,
  { spec: old }: Service,
  { spec: next }: Service,
): boolean {
  if (old.name === next.name) return true;
  return !after.byName("service", old.name) && !before.byName("service", next.name);
}

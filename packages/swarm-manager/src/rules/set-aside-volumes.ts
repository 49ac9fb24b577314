/**
 * Whether this text ends the name of a volume with the data that a restore or a failover has
 * replaced.
 */
export function isAsideId(text: string): boolean {
  return /^before-(?:restore|failover)-[\da-z]{8}$/.test(text);
}

/** The volume whose earlier data a volume of this name has, if the name says so. */
export function volumeOfAside(name: string): string | undefined {
  const at = name.lastIndexOf("-before-");
  return at > 0 && isAsideId(name.slice(at + 1)) ? name.slice(0, at) : undefined;
}

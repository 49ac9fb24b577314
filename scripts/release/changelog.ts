// How changesets writes CHANGELOG.md: .changeset/config.json names this file.

interface ReleasedDependency {
  readonly name: string;
  readonly oldVersion: string;
  readonly newVersion: string;
}

/** The version of a package that was never released. */
export const UNRELEASED = "0.0.0";

/** One entry of a list: the text of a changeset, whose further lines belong to the entry. */
export function getReleaseLine({ summary }: { readonly summary: string }): string {
  return `- ${summary.trim().replaceAll(/\n(?=.)/g, "\n  ")}`;
}

/**
 * Names the dependencies that have new versions. First releases are nothing new for a user of the
 * package.
 */
export function getDependencyReleaseLine(
  _changesets: unknown,
  dependencies: readonly ReleasedDependency[],
): string {
  const updated = dependencies.filter(({ oldVersion }) => oldVersion !== UNRELEASED);
  return updated.length === 0 ? "" : `- Uses ${listVersions(updated)}.`;
}

/** `a 1.0.1, b 1.2.0 and c 2.0.0`, in the order of their names. */
export function listVersions(
  releases: readonly Pick<ReleasedDependency, "name" | "newVersion">[],
): string {
  const versions = releases.map(({ name, newVersion }) => `${name} ${newVersion}`).toSorted();
  return new Intl.ListFormat("en-GB", { type: "conjunction" }).format(versions);
}

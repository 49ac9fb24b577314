/** The field `repository` of a package.json. */
export interface RepositoryField {
  readonly type: "git";
  readonly url: string;
  readonly directory: string;
}

/**
 * Where the hosted repository has a package, from the environment of its pipeline: GitHub or
 * GitLab. `undefined` elsewhere. Registries compare this field with the provenance of the package.
 */
export function findHostedRepository(
  env: Readonly<Record<string, string | undefined>>,
  directory: string,
): RepositoryField | undefined {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: path, CI_PROJECT_URL: project } = env;
  const url = server && path ? `${server}/${path}` : project;
  return url ? { type: "git", url: `git+${url}.git`, directory } : undefined;
}

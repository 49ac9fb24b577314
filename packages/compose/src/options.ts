import type { FileSystem } from "./file-system.ts";

/** The options of `loadProject`. Most are those of `docker compose`. */
export interface LoadOptions {
  /** The working directory. The other paths are relative to it. */
  readonly directory: string;
  /**
   * The Compose files, in merge order. Default: `COMPOSE_FILE`, or `compose.yaml` and its override
   * in the folder or one above it.
   */
  readonly files?: readonly string[] | undefined;
  /** The base directory for relative paths in the files. Default: the folder of the first file. */
  readonly projectDirectory?: string | undefined;
  /**
   * The project name. Default: `COMPOSE_PROJECT_NAME`, the key `name`, or the name of the project's
   * folder.
   */
  readonly name?: string | undefined;
  /**
   * The variables of the shell, such as `process.env`. They win over those in files. Default: none.
   */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /**
   * The variables that the swarm stores for the stack. Those of `env` and `envFiles` win. An
   * `env_file` that is the project's `.env` has them too, and may then be missing. Default: none.
   */
  readonly storedEnv?: Readonly<Record<string, string>> | undefined;
  /** The env files for interpolation. Default: `COMPOSE_ENV_FILES`, or `.env`. */
  readonly envFiles?: readonly string[] | undefined;
  /** The active profiles; `*` activates all. Default: `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[] | undefined;
  /** The key of a service or job whose profiles are active too, as for `docker compose run`. */
  readonly service?: string | undefined;
  /** The file system to read from. Default: the local one. */
  readonly fileSystem?: FileSystem | undefined;
}

import type { Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import type { StackFiles } from "./files.ts";
import type { ProjectFolders } from "./folders/folders.ts";
import type { Diagnostics } from "./diagnostics.ts";
import type { SourcePlaceholders } from "./sources.ts";

/** What the translations of all services share. */
export interface StackContext {
  readonly project: Project;
  readonly sources: SourcePlaceholders;
  readonly files: StackFiles;
  /** Maps an image name to the service that builds it. */
  readonly builders: ReadonlyMap<string, Service>;
  /** What the relative paths of the project become. */
  readonly folders: ProjectFolders;
  /** The keys of the services that others depend on. */
  readonly dependencies: ReadonlySet<string>;
  /** The keys of the services that others wait for until they have completed. */
  readonly jobs: ReadonlySet<string>;
  /** The keys of the services that others wait for until they are healthy. */
  readonly servers: ReadonlySet<string>;
  /** Maps a service key to the aliases that `links` give it. */
  readonly links: ReadonlyMap<string, readonly string[]>;
  /** Maps a service key to the labels that `x-standby` gives it. */
  readonly standbyLabels: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** The risks that the top level of the file accepts for all services. */
  readonly acceptedRisks: readonly string[];
  /** Maps a port such as `80/tcp` to the services that publish it so far. */
  readonly publishers: Map<string, { readonly key: string; readonly isIngress: boolean }>;
}

/** The context for translating one service. */
export interface ServiceContext extends StackContext {
  /** The service's key in the Compose file, such as `api`. */
  readonly key: string;
  /** The service's name in the swarm, such as `shop_api`. */
  readonly name: string;
  readonly service: Service;
  readonly isProcess: boolean;
  /** Collects notices and errors about this service. */
  readonly report: Diagnostics;
}

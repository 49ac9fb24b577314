import type { Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import type { Files } from "./files.ts";
import type { Folders } from "./folders/folders.ts";
import type { Report } from "./report.ts";
import type { Sources } from "./sources.ts";

/** What the translations of all services share. */
export interface StackContext {
  readonly project: Project;
  readonly sources: Sources;
  readonly files: Files;
  /** By the name of an image, the service that builds it. */
  readonly builders: ReadonlyMap<string, Service>;
  /** What the relative paths of the project become. */
  readonly folders: Folders;
  /** The keys of the services that others wait for until they have completed. */
  readonly jobs: ReadonlySet<string>;
  /** The keys of the services that others wait for until they are healthy. */
  readonly servers: ReadonlySet<string>;
  /** By the key of a service, the further names that `links` give it. */
  readonly links: ReadonlyMap<string, readonly string[]>;
  /** By the key of a service, the labels that `x-standby` gives it. */
  readonly standbyLabels: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** By a port such as `80/tcp`, the services that publish it so far. */
  readonly publishers: Map<string, { readonly key: string; readonly isIngress: boolean }>;
}

/** What the translation of one service reads. */
export interface Context extends StackContext {
  /** Such as `api`. */
  readonly key: string;
  /** Such as `shop_api`. */
  readonly name: string;
  readonly service: Service;
  readonly isProcess: boolean;
  /** About this service. */
  readonly report: Report;
}

import type { Notice, SourceLocation } from "../errors.ts";
import type { Extensible, Named } from "./common.ts";
import type { Job } from "./job.ts";
import type { Service } from "./service.ts";

/** A project that was read. */
export interface Project {
  readonly model: ComposeModel;
  /** The absolute path of the project's folder. */
  readonly directory: string;
  /**
   * The absolute paths of the files that were read: Compose files, and those with variables or
   * labels.
   */
  readonly files: readonly string[];
  /**
   * The Compose file, and its override file if it has one. Absent if an option or `COMPOSE_FILE`
   * has named the files.
   */
  readonly defaultFiles?: readonly string[] | undefined;
  /**
   * The variables that were used for interpolation: the given ones, those of `.env`, and the stored
   * ones.
   */
  readonly env: Named<string>;
  /** The variables of `storedEnv` to which the shell or a file gives another value. */
  readonly overrides?: readonly VariableOverride[] | undefined;
  /** The services and jobs of inactive profiles, without defaults and the variables of files. */
  readonly inactiveServices?: Named<Service> | undefined;
  /** The `service` of the options: the key of the service or job that a command is to run. */
  readonly selected?: string | undefined;
  /** The texts in which a variable without a value has left a gap. */
  readonly blanks?: readonly BlankVariable[] | undefined;
  readonly notices: readonly Notice[];
  /**
   * Returns the source location of a model path, such as `["services", "web", "ports", 0]`. For a
   * default value, returns that of the nearest ancestor.
   */
  locate(path: readonly (string | number)[]): SourceLocation | undefined;
  /**
   * Whether a part of the model, such as the `source` of a bind mount, was written as a relative
   * path. The model has it absolute.
   */
  wasRelative(path: readonly (string | number)[]): boolean;
  /** Whether a path in the model was written with a leading `${PWD}`. */
  beganWithPwd?(path: readonly (string | number)[]): boolean;
  /** The references to variables that were replaced in a text of the model, such as a label. */
  referencesAt?(path: readonly (string | number)[]): readonly VariableReference[];
}

/** A reference to a variable, and the part of a text that has replaced it. */
export interface VariableReference {
  /** Such as `${DOMAIN:-localhost}`. */
  readonly written: string;
  /** Undefined if the variable is not set, and the reference has no default. */
  readonly value: string | undefined;
  /** Where the value starts. It is negative in the name of a `NAME=value` item. */
  readonly start: number;
}

/** A variable that is empty or not set, and a text that refers to it. */
export interface BlankVariable {
  readonly name: string;
  /** The text after interpolation, such as `postgres://app:@db`. */
  readonly text: string;
}

/** A local value that overrides a variable stored in the swarm. */
export interface VariableOverride {
  readonly name: string;
  /** The absolute path of the file that has it. Absent for the shell. */
  readonly file?: string | undefined;
  readonly isEmpty: boolean;
}

/**
 * A project as `docker compose config --format json` prints it, but with a plain `$` and with all
 * `x-` keys. Short forms are expanded and paths are absolute. Most keys whose value is false, zero
 * or empty are left out. So are the services and jobs of inactive profiles, and the networks,
 * volumes, configs, secrets and models that none of them uses.
 */
export interface ComposeModel extends Extensible {
  readonly name: string;
  readonly services: Named<Service>;
  readonly jobs?: Named<Job>;
  readonly networks?: Named<Network>;
  readonly volumes?: Named<Volume>;
  readonly secrets?: Named<FileObject>;
  readonly configs?: Named<FileObject>;
  readonly models?: Named<LanguageModel>;
}

/** What networks, volumes, configs and secrets have in common. */
export interface Resource extends Extensible {
  /** The name in the swarm. Default: `PROJECT_KEY`, or only the key if the resource is external. */
  readonly name: string;
  readonly external?: boolean;
  readonly driver?: string;
  readonly driver_opts?: Named<string>;
  readonly labels?: Named<string>;
}

/** An entry of the top-level `volumes`. */
export type Volume = Resource;

/** An entry of the top-level `networks`. */
export interface Network extends Resource {
  readonly ipam: Extensible & {
    readonly driver?: string;
    readonly config?: readonly AddressPool[];
    readonly options?: Named<string>;
  };
  readonly internal?: boolean;
  readonly attachable?: boolean;
  readonly enable_ipv4?: boolean;
  readonly enable_ipv6?: boolean;
}

/** A subnet of a network. */
export interface AddressPool extends Extensible {
  readonly subnet?: string;
  readonly gateway?: string;
  readonly ip_range?: string;
  readonly aux_addresses?: Named<string>;
}

/** An entry of the top-level `configs` or `secrets`. */
export interface FileObject extends Resource {
  readonly file?: string;
  /** The name of the variable in `Project.env` that has the content. */
  readonly environment?: string;
  readonly content?: string;
  readonly template_driver?: string;
}

/** An entry of the top-level `models`. */
export interface LanguageModel extends Extensible {
  readonly name?: string;
  readonly model: string;
  readonly context_size?: number;
  readonly runtime_flags?: readonly string[];
}

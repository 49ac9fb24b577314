// A database that is built `FROM` a tag would be upgraded by each builder that lacks the old base.
// So a built service with data records the digest of its base, and keeps it until the user pulls.
import type { ServiceSpecJson } from "@waggle/client";
import { BASE_IMAGE_LABEL, type DeployedImages, DeployedIndex } from "./deployed-index.ts";
import { isFromRegistry } from "./image-names.ts";

/** A service that runs the image of a build. */
export interface BuildUser {
  /** The name of the build's source. */
  readonly build: string;
  readonly spec: ServiceSpecJson;
  /** Whether the option `pull` names it. */
  readonly isPulled: boolean;
}

/** What the services of a build need of its base. */
export interface BaseChoice {
  readonly hasData: boolean;
  readonly isPulled: boolean;
  /** The tag's image on which their data were written, as `TAG@DIGEST`. */
  readonly kept: string | undefined;
}

/** The bases of the builds of one deployment. */
export class BaseChoices {
  readonly #deployed: DeployedIndex;
  readonly #users: readonly BuildUser[];
  readonly #used = new Map<string, string>();

  constructor(deployed: DeployedImages, users: readonly BuildUser[]) {
    this.#deployed = new DeployedIndex(deployed);
    this.#users = users;
  }

  /** @param image - The tag on which the build is based. */
  of(build: string, image: string): BaseChoice {
    const users = this.#users.filter((user) => user.build === build);
    const owners = users.filter(({ spec }) => this.#deployed.hasData(spec));
    return {
      hasData: owners.length > 0,
      isPulled: owners.some(({ isPulled }) => isPulled),
      kept: owners
        .map(({ spec }) => this.#deployed.ownImageOf({ spec, image }))
        .find(isFromRegistry),
    };
  }

  /** Notes the base that a build has used. */
  record(build: string, base: string): void {
    this.#used.set(build, base);
  }

  /** The labels that keep the base of a service for the next deployment. */
  labelsOf(service: string | undefined): Record<string, string> {
    const user = this.#users.find(({ spec }) => spec.Name === service);
    const base = user && this.#used.get(user.build);
    return base === undefined ? {} : { [BASE_IMAGE_LABEL]: base };
  }

  /** A service that would go back to its earlier base, since another deployment has pulled. */
  overtakenIn(now: DeployedImages): string | undefined {
    const current = new DeployedIndex(now);
    return this.#users.find(({ build, spec }) => {
      const image = this.#used.get(build);
      if (image === undefined) return false;
      const wasKept = this.#deployed.ownImageOf({ spec, image }) === image;
      return wasKept && (current.ownImageOf({ spec, image }) ?? image) !== image;
    })?.spec.Name;
  }
}

import type { HazardJson } from "@waggle/client";
import { ComposeError, formatNotice, type Notice } from "../errors.ts";
import type { Project } from "../model/project.ts";
import type { Path } from "../tree.ts";
import { writtenPath } from "./written-path.ts";

interface Findings {
  /** For each text, the parts that it is about. */
  readonly notices: Map<string, Map<string, Notice>>;
  readonly refusals: Map<string, Notice>;
  readonly hazards: HazardJson[];
}

/**
 * Collects notices and errors about one part of a project. Reporting an error does not throw, so
 * the user sees all errors together.
 */
export class Diagnostics {
  readonly path: Path;
  readonly #project: Project;
  readonly #findings: Findings;

  constructor(
    project: Project,
    path: Path = [],
    findings: Findings = { notices: new Map(), refusals: new Map(), hazards: [] },
  ) {
    this.path = path;
    this.#project = project;
    this.#findings = findings;
  }

  /** Returns the collector for a nested key or item. */
  at(...steps: Path): Diagnostics {
    return new Diagnostics(this.#project, [...this.path, ...steps], this.#findings);
  }

  /** Records information after which no harm follows. Parts with the same text share one notice. */
  notice(text: string): void {
    const keys = this.#keys();
    const parts = this.#findings.notices.getOrInsert(text, new Map());
    parts.getOrInsert(keys, { message: keys, place: this.#project.locate(this.path) });
  }

  /** Reports a harmful step, which the deployment takes only if the user accepts its code. */
  hazard(Code: string, text: string): void {
    this.#findings.hazards.push({ Code, Message: formatNotice(this.describe(text)) });
  }

  /** The hazards of the whole project. */
  get hazards(): readonly HazardJson[] {
    return this.#findings.hazards;
  }

  /** Records an error once. Port ranges and `pre_start` steps would otherwise repeat it. */
  refuse(text: string): void {
    const refusal = this.describe(text);
    this.#findings.refusals.set(formatNotice(refusal), refusal);
  }

  /** Refuses what a notice of the loader describes. */
  refuseNotice(notice: Notice): void {
    this.#findings.refusals.set(formatNotice(notice), notice);
  }

  /**
   * Returns the notices of the whole project.
   * @throws ComposeError `unsupported`, with a line for each refusal.
   */
  finish(): Notice[] {
    const [first, ...others] = inOrder(this.#findings.refusals.values());
    if (first === undefined) {
      return inOrder(this.#findings.notices.entries().map(([text, parts]) => merged(text, parts)));
    }
    const lines = [first.message, ...others.map((other) => formatNotice(other))];
    throw new ComposeError("unsupported", lines.join("\n"), first.place);
  }

  /** Adds this part's key path and source location to a message. */
  describe(text: string): Notice {
    return { message: `${this.#keys()}: ${text}.`, place: this.#project.locate(this.path) };
  }

  #keys(): string {
    return writtenPath(this.#project.model, this.path)
      .filter((step) => typeof step === "string")
      .join(".");
  }
}

/** One notice that names all parts, at the line of the first. */
function merged(text: string, parts: ReadonlyMap<string, Notice>): Notice {
  const all = inOrder(parts.values());
  return {
    message: `${all.map(({ message }) => message).join(", ")}: ${text}.`,
    place: all[0]?.place,
  };
}

function inOrder(found: Iterable<Notice>): Notice[] {
  return [...found].sort(
    ({ place: a }, { place: b }) =>
      (a?.file ?? "").localeCompare(b?.file ?? "") || (a?.line ?? 0) - (b?.line ?? 0),
  );
}

import { ComposeError, formatNotice, type Notice } from "../errors.ts";
import type { Project } from "../model/project.ts";
import type { Path } from "../tree.ts";
import { writtenPath } from "./jobs.ts";

interface Findings {
  readonly notices: Map<string, Notice>;
  readonly refusals: Map<string, Notice>;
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
    findings: Findings = { notices: new Map(), refusals: new Map() },
  ) {
    this.path = path;
    this.#project = project;
    this.#findings = findings;
  }

  /** Returns the collector for a nested key or item. */
  at(...steps: Path): Diagnostics {
    return new Diagnostics(this.#project, [...this.path, ...steps], this.#findings);
  }

  notice(text: string): void {
    this.#add(this.#findings.notices, text);
  }

  refuse(text: string): void {
    this.#add(this.#findings.refusals, text);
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
    const [first, ...others] = inOrder(this.#findings.refusals);
    if (first === undefined) return inOrder(this.#findings.notices);
    const lines = [first.message, ...others.map((other) => formatNotice(other))];
    throw new ComposeError("unsupported", lines.join("\n"), first.place);
  }

  /** Adds this part's key path and source location to a message. */
  describe(text: string): Notice {
    const keys = writtenPath(this.#project.model, this.path)
      .filter((step) => typeof step === "string")
      .join(".");
    return { message: `${keys}: ${text}.`, place: this.#project.locate(this.path) };
  }

  /** Records a message once. Port ranges and `pre_start` steps would otherwise repeat it. */
  #add(found: Map<string, Notice>, text: string): void {
    const notice = this.describe(text);
    found.set(formatNotice(notice), notice);
  }
}

function inOrder(found: ReadonlyMap<string, Notice>): Notice[] {
  return [...found.values()].sort(
    ({ place: a }, { place: b }) =>
      (a?.file ?? "").localeCompare(b?.file ?? "") || (a?.line ?? 0) - (b?.line ?? 0),
  );
}

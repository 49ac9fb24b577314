import type { HazardJson, StackPlanJson } from "@waggle/client";
import { formatNotice } from "@waggle/compose";
import type { DeployEvent } from "@waggle/deploy";
import { InvalidArgumentError } from "commander";
import { codeOf } from "../errors.ts";
import { describeError, renderJson, useCliTerms } from "../io/output.ts";
import type { AddressResult } from "./addresses.ts";

/**
 * Collects the document of `deploy --json`, so that a failure reports all that is known until then.
 */
export class JsonReport {
  stack: string | undefined;
  addresses: readonly AddressResult[] = [];
  #plan: StackPlanJson | undefined;
  #revision: number | undefined;
  #failure: { Service: string; Message: string } | undefined;
  readonly #warnings = new Set<string>();
  readonly #hazards: (HazardJson & { readonly Accepted: boolean })[] = [];
  readonly #outputs = new Map<string, readonly string[]>();
  /** The service that the next output belongs to. */
  #crashed = "";
  #isRollingBack = false;

  record(event: DeployEvent): void {
    if (event.type === "planned") this.#plan = event.plan;
    else if (event.type === "submitted") this.#revision = event.revision;
    else if (event.type === "hazard") {
      this.#hazards.push({ ...event.hazard, Accepted: event.isAccepted });
    } else if (event.type === "warning") this.warn(useCliTerms(event.message));
    else if (event.type === "notice") this.warn(`${event.subject}: ${event.message}`);
    else if (event.type === "translated") this.warn(event.notices.map(formatNotice).join("\n"));
    else if (event.type === "rolling-back") this.#isRollingBack = true;
    else if (event.type === "task-failed") this.#crashed = event.service;
    else if (event.type === "service-failed") {
      this.#crashed = event.service;
      this.#failure ??= { Service: event.service, Message: useCliTerms(event.message) };
    } else if (event.type === "task-output" && !this.#isRollingBack && event.lines.length > 0) {
      this.#outputs.set(this.#crashed, event.lines);
    }
  }

  /** Each line is one warning. */
  warn(text: string): void {
    for (const line of text.split("\n")) if (line !== "") this.#warnings.add(line);
  }

  renderSuccess({ detach }: { readonly detach: boolean }): string {
    if (this.#revision === undefined) return this.#render("planned");
    if (this.#revision === this.#plan?.Version && this.#plan.Present?.State !== "deploying") {
      return this.#render("unchanged");
    }
    return this.#render(detach ? "submitted" : "deployed");
  }

  renderError(error: unknown): string {
    const code = error instanceof InvalidArgumentError ? "usage" : codeOf(error);
    const result = code === "rolled-back" ? code : "failed";
    return this.#render(result, {
      Code: code === "internal" ? "other" : code,
      Message: describeError(error),
    });
  }

  #render(result: string, error?: { Code: string; Message: string }): string {
    const failure = this.#failure;
    return renderJson({
      Stack: this.stack,
      Result: result,
      Revision: this.#revision,
      Plan: this.#plan,
      Hazards: this.#hazards,
      Warnings: [...this.#warnings],
      Addresses: this.addresses.map(({ service, url, port, answers, status, problem }) => ({
        Service: service,
        URL: url,
        Port: port,
        Answers: answers,
        Status: status,
        Problem: problem,
      })),
      Failure: failure && { ...failure, Output: this.#outputs.get(failure.Service) ?? [] },
      Error: error,
    });
  }
}

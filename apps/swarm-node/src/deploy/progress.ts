import type { PinnedVolumeJson, StackServiceStatusJson } from "@waggle/client";
import { formatNotice } from "@waggle/compose";
import type { DeployEvent, VolumeFill } from "@waggle/deploy";
import type { CliIo } from "../io/cli-io.ts";
import { renderFindings } from "../io/describe.ts";
import { oneLine, renderLines, sizeText, useCliTerms } from "../io/output.ts";
import { sanitizeForTerminal } from "../io/terminal-text.ts";
import { renderData, renderPlan } from "./plan.ts";

/**
 * Returns a function that prints the events of a deployment. The plan goes to standard output, the
 * rest to standard error.
 */
export function createProgressPrinter(stack: string, io: CliIo): (event: DeployEvent) => void {
  /** The last text printed per service, to suppress duplicates. Imports use the empty name. */
  const lastTexts = new Map<string, string>();
  return (event) => {
    const stream = event.type === "planned" || event.type === "data-planned" ? "out" : "err";
    const isTerminal = io.terminals?.[stream] === true;
    const text = renderEvent(stack, event, isTerminal);
    if (event.type === "service" || event.type === "importing") {
      const subject = event.type === "service" ? event.service.Name : "";
      if (lastTexts.get(subject) === text) return;
      lastTexts.set(subject, text);
    }
    if (text !== "") io[stream](isTerminal ? sanitizeForTerminal(text) : text);
  };
}

/** Renders an event as complete lines. Empty for an event that is not shown. */
export function renderEvent(stack: string, event: DeployEvent, isTerminal: boolean): string {
  switch (event.type) {
    case "translated":
      return renderLines(event.notices.map(formatNotice));
    case "building":
      return `${event.source}: building${event.onManager ? " on the manager" : ""}\n`;
    case "build-progress":
      return `${event.source}: ${event.line}\n`;
    case "build-failed":
      return `${event.output.trimEnd()}\n`;
    case "uploading":
      return `${event.source}: uploading ${sizeText(event.bytes)}\n`;
    case "upload-progress":
      return `${event.source}: ${sizeText(event.doneBytes)} of ${sizeText(event.bytes)}\n`;
    case "registry-retry":
      return renderLine(
        event.image,
        `asking its registry again in ${event.pauseMs / 1e3} s (${event.reason})`,
      );
    case "copying":
      return renderLine(event.image, "needs a login, so the managers keep a copy");
    case "notice":
      return renderLine(event.subject, event.message);
    case "waiting":
      return `Waiting until revision ${event.revision} of ${oneLine(stack)} has ended. \`swarm-node stack rollback\` ends it now, and --force replaces it.\n`;
    case "planned":
      return renderPlan(stack, event.plan, event.revisionSource, isTerminal);
    case "data-planned":
      return renderData(event.plan, event.folders);
    case "warning":
      return `${useCliTerms(event.message)}\n`;
    case "hazard":
      return renderLine(
        `${event.isAccepted ? "Accepted hazard" : "Hazard"} ${event.hazard.Code}`,
        useCliTerms(event.hazard.Message),
      );
    case "filling":
      return renderFill(event.fill);
    case "fill-progress":
      return renderFill(event.fill, event.sentBytes);
    case "importing":
      return renderImport(event.volume);
    case "overtaken":
      return `Revision ${event.revision} came first, so that plan was not applied.\n`;
    case "submitted":
      return "";
    case "service":
      return renderService(event.service);
    case "stalled":
      return `${renderFindings(event.findings)}\n`;
    case "task-failed":
      return renderLine(`A task of ${event.service} failed`, useCliTerms(event.message));
    case "service-failed":
      return renderLine(`${event.service} failed`, useCliTerms(event.message));
    case "task-output":
      return renderTaskOutput(event.lines, event.problem, isTerminal);
    case "rolling-back":
      return `Rolling back to revision ${event.revision}.\n`;
    case "retrying":
      return `Trying again, because ${useCliTerms(event.error.message)}\n`;
  }
}

function renderLine(subject: string, text: string): string {
  return renderLines([`${subject}: ${text}`]);
}

function renderFill({ folder, node, bytes }: VolumeFill, sentBytes?: number): string {
  const start = `uploading ${sizeText(bytes)} to the volume ${folder.name} on ${node.Hostname}`;
  const text = sentBytes === undefined ? start : `${sizeText(sentBytes)} of ${sizeText(bytes)}`;
  return renderLine(folder.shown, text);
}

function renderImport({ Name, Move }: PinnedVolumeJson): string {
  const copied = Move?.CopiedBytes ? `, ${sizeText(Move.CopiedBytes)}` : "";
  return renderLine(Name, `${Move?.Problem ?? Move?.Phase ?? ""}${copied}`);
}

function renderService({ Name, State, Message, Reason }: StackServiceStatusJson): string {
  // Print nothing for a service that is next in line, because the manager acts on it within
  // moments.
  if (Reason === "next") return "";
  return renderLine(
    `  ${Name}`,
    State === "ready" ? State : rewordInitialStatus(useCliTerms(Message)),
  );
}

/**
 * Replaces `0 of 2 tasks are running` with a neutral word. Without an appended reason, that message
 * is the normal first step, but reads like a failure.
 */
function rewordInitialStatus(text: string): string {
  return text
    .replace(/^0 of \d+ (?:new )?tasks are running$/, "starting")
    .replace(/^0 of \d+ (?:new )?tasks have completed$/, "running");
}

function renderTaskOutput(
  lines: readonly string[],
  problem: string | undefined,
  isTerminal: boolean,
): string {
  const why = problem === undefined ? "" : `Its output cannot be read: ${useCliTerms(problem)}\n`;
  const prefixed = lines.map((line) => `  | ${line}`);
  // For a terminal, the printer removes all control characters except colours.
  const quoted = isTerminal ? prefixed.map((line) => `${line}\n`).join("") : renderLines(prefixed);
  return why + (quoted && `Its last lines:\n${quoted}`);
}

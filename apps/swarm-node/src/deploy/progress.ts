import { formatNotice } from "@waggle/compose";
import type { FolderVolume } from "@waggle/compose/stack";
import type { DeployEvent } from "@waggle/deploy";
import type { CliIo } from "../io/cli-io.ts";
import { useCliTerms } from "../io/cli-terms.ts";
import { renderFindings } from "../io/describe.ts";
import { oneLine, renderLines, sizeText } from "../io/output.ts";
import { renderData, renderPlan } from "./plan.ts";

/** Returns a function that prints the events of a deployment. The plan goes to standard output, the rest to standard error. */
export function createProgressPrinter(stack: string, io: CliIo): (event: DeployEvent) => void {
  let lastImport = "";
  return (event) => {
    if (event.type === "planned") return io.out(renderPlan(stack, event.plan));
    if (event.type === "data-planned") return io.out(renderData(event.plan, event.folders));
    const text = renderProgress(stack, event);
    if (text !== "" && text !== lastImport) io.err(text);
    lastImport = event.type === "importing" ? text : "";
  };
}

type Progress = Exclude<DeployEvent, { type: "planned" | "data-planned" }>;

function renderProgress(stack: string, event: Progress): string {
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
    case "notice":
      return renderLine(event.subject, event.message);
    case "waiting":
      return `Waiting until revision ${event.revision} of ${oneLine(stack)} has ended. \`swarm-node stack rollback\` ends it now, and --force replaces it.\n`;
    case "folder-changed":
      return renderChangedFolder(event.folder, event.needsRoot);
    case "warning":
      return `${useCliTerms(event.message)}\n`;
    case "filling": {
      const { folder, node, bytes } = event.fill;
      const target = `the volume ${folder.name} on ${node.Hostname}`;
      return renderLine(folder.shown, `uploading ${sizeText(bytes)} to ${target}`);
    }
    case "fill-progress": {
      const { folder, bytes } = event.fill;
      return renderLine(folder.shown, `${sizeText(event.sentBytes)} of ${sizeText(bytes)}`);
    }
    case "importing": {
      const { Name, Move } = event.volume;
      const copied = Move?.CopiedBytes ? `, ${sizeText(Move.CopiedBytes)}` : "";
      return renderLine(Name, `${Move?.Problem ?? Move?.Phase ?? ""}${copied}`);
    }
    case "overtaken":
      return `Revision ${event.revision} came first, so that plan was not applied.\n`;
    case "submitted":
      return "";
    case "service": {
      const { Name, State, Message } = event.service;
      return renderLine(`  ${Name}`, State === "ready" ? State : useCliTerms(Message));
    }
    case "stalled":
      return `${renderFindings(event.findings)}\n`;
    case "service-failed":
      return renderLine(`${event.service} failed`, useCliTerms(event.message));
    case "task-output":
      return renderTaskOutput(event.lines, event.problem);
    case "rolling-back":
      return `Rolling back to revision ${event.revision}.\n`;
    case "retrying":
      return `Trying again, because ${useCliTerms(event.error.message)}\n`;
  }
}

function renderLine(subject: string, text: string): string {
  return renderLines([`${subject}: ${text}`]);
}

function renderChangedFolder({ name, shown, path }: FolderVolume, needsRoot: boolean): string {
  const quoted = /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
  return (
    `${shown} has changed, or did not fill the volume ${name} from this machine. Its files are not sent. To replace all data of the volume with them, run:\n` +
    `  ${needsRoot ? "sudo " : ""}tar --numeric-owner -C ${quoted} -cf - . | swarm-node volume import ${name} --replace\n`
  );
}

function renderTaskOutput(lines: readonly string[], problem: string | undefined): string {
  const why = problem === undefined ? "" : `Its output cannot be read: ${useCliTerms(problem)}\n`;
  const quoted = renderLines(lines.map((line) => `  | ${line}`));
  return why + (quoted && `Its last lines:\n${quoted}`);
}

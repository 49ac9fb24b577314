import type {
  ExplanationJson,
  FindingJson,
  NamedJson,
  PlanJson,
  PlannedTaskJson,
} from "@waggle/client";
import type {
  ChangePreview,
  Explanation,
  Finding,
  NamedObject,
  PreviewedTask,
} from "@waggle/swarm-manager";
import { toTime } from "../json/times.ts";
import { escapeControls } from "../json/escape-controls.ts";

type OfAnyKind<T> = Omit<T, "kind"> & { readonly kind: string };

export function writeExplanation({
  summary,
  findings,
  ...object
}: OfAnyKind<Explanation>): ExplanationJson {
  return {
    ...writeNamed(object),
    Summary: escapeControls(summary),
    Findings: findings.map(writeFinding),
  };
}

export function writePreview(preview: ChangePreview): PlanJson {
  const { started, stopped, pending } = preview;
  return {
    Summary: preview.summary,
    Counts: { Start: started.count, Stop: stopped.count, Pending: pending.count },
    Start: started.tasks.map(writePreviewed),
    Stop: stopped.tasks.map(writePreviewed),
    Pending: pending.tasks.map(writePreviewed),
    Problems: preview.problems.map(writeFinding),
    Notes: preview.notes,
    Complete: preview.isComplete,
  };
}

function writeNamed({ kind, id, name }: OfAnyKind<NamedObject>): NamedJson {
  return { Kind: kind, ID: id, Name: escapeControls(name) };
}

function writeFinding(finding: Finding): FindingJson {
  return {
    Cause: finding.cause,
    Severity: finding.severity,
    Text: escapeControls(finding.text),
    Details: finding.details.map(escapeControls),
    Advice: finding.advice.map(escapeControls),
    Time: finding.atMs === undefined ? null : toTime(finding.atMs),
    Related: finding.related.map(writeNamed),
  };
}

function writePreviewed({ service, name, taskId, node, reason }: PreviewedTask): PlannedTaskJson {
  return {
    Service: { ID: service.id, Name: service.name },
    Name: escapeControls(name),
    ...(taskId !== "" && { TaskID: taskId }),
    ...(node && { Node: { ID: node.id, Hostname: escapeControls(node.name) } }),
    ...(reason !== "" && { Reason: escapeControls(reason) }),
  };
}

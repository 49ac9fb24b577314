import { fullNameOf, replicaNumber } from "../objects/task.ts";
import type { TemplateNode, TemplateTask } from "./context.ts";

/** A field, or `index .Service.Labels "NAME"`. */
const PLACEHOLDER = /\{\{\s*(?:\.([A-Za-z.]+)|index\s+\.Service\.Labels\s+"([^"]*)")\s*\}\}/g;

const FIELDS = new Map<string, (task: TemplateTask, node: TemplateNode) => string>([
  ["Service.ID", (task) => task.serviceId],
  ["Service.Name", (task) => task.service.name],
  ["Node.ID", (task) => task.nodeId],
  ["Node.Hostname", (_task, node) => node.hostname],
  ["Node.Platform.OS", (_task, node) => node.os],
  ["Node.Platform.Architecture", (_task, node) => node.architecture],
  ["Task.ID", (task) => task.id],
  ["Task.Name", (task) => fullNameOf(task)],
  ["Task.Slot", (task) => String(replicaNumber(task) ?? task.nodeId)],
]);

/**
 * Replaces single fields such as `{{.Task.Slot}}`, and `{{index .Service.Labels "NAME"}}`. All else
 * stays, also other text in double braces. This is the meaning of every text that is not in
 * `ContainerSpec.templates`.
 */
export function expandPlaceholders(text: string, task: TemplateTask, node: TemplateNode): string {
  if (!text.includes("{{")) return text;
  const { labels } = task.service;
  return text.replace(
    PLACEHOLDER,
    (whole, field: string | undefined, label: string | undefined) => {
      if (label === undefined) return FIELDS.get(field ?? "")?.(task, node) ?? whole;
      return Object.hasOwn(labels, label) ? (labels[label] ?? "") : "";
    },
  );
}

/** Whether {@link expandPlaceholders} does all that this valid template asks for. */
export function hasOnlyPlaceholders(template: string): boolean {
  const rest = template.replace(PLACEHOLDER, (whole, field: string | undefined) =>
    (field === undefined ? !whole.includes("\\") : FIELDS.has(field)) ? " " : whole,
  );
  return !rest.includes("{{");
}

import { PROCESS_IMAGE } from "@waggle/swarm-state";
import { IMAGE_NAME_LENGTH_MAX, IMAGE_REFERENCE_LENGTH_MAX } from "../limits.ts";

const domainLabel = "(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])";
const domain = `(?:${domainLabel}(?:\\.${domainLabel})*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?`;
const pathPart = "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*";
const reference = new RegExp(
  `^((?:${domain}/)?${pathPart}(?:/${pathPart})*)(?::[\\w][\\w.-]{0,127})?` +
    `(?:@[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,})?$`,
);

/** Whether `text` is an image reference of the OCI distribution specification: `[host[:port]/]path[:tag][@digest]`. */
export function isImageReference(text: string): boolean {
  if (text === PROCESS_IMAGE) return true;
  if (text.length > IMAGE_REFERENCE_LENGTH_MAX) return false;
  const match = reference.exec(text);
  return match?.[1] !== undefined && match[1].length <= IMAGE_NAME_LENGTH_MAX;
}

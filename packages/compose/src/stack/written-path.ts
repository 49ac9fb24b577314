import type { ComposeModel } from "../model/project.ts";
import type { Path } from "../tree.ts";

/** Where the file has a part of a service, which may have been a job. */
export function writtenPath({ jobs = {} }: ComposeModel, path: Path): Path {
  const [section, key = "", ...rest] = path;
  if (section !== "services" || !Object.hasOwn(jobs, key)) return path;
  const [field, ...inner] = rest;
  return ["jobs", key, ...(field === "x-schedule" ? ["triggers", "schedule", 0, ...inner] : rest)];
}

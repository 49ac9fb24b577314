// With Docker Compose, an override file that Git ignores never reaches a server. It often publishes
// a database or turns on debugging. But it may also hold the settings of production.
import { relative } from "node:path";
import type { HazardJson } from "@waggle/client";
import type { Project } from "@waggle/compose";
import type { Deployment } from "./deployment.ts";
import { isIgnored } from "./git-files.ts";

/** The hazard of an override file that Git ignores, and that the user has not named. */
export async function ignoredOverrideHazards(
  deployment: Pick<Deployment, "env" | "signal">,
  { directory, defaultFiles = [], env }: Project,
): Promise<HazardJson[]> {
  const [, file] = defaultFiles;
  if (file === undefined || !(await isIgnored(deployment, directory, file))) return [];
  const [main, override] = defaultFiles.map((path) => relative(env["PWD"] ?? directory, path));
  const Message = `Git ignores ${override}, so it may be meant only for this machine, but it would be deployed. To deploy without it, add \`--file ${main}\`. If it belongs to the deployment, add \`--file ${main} --file ${override}\`.`;
  return [{ Code: "ignored-override", Message }];
}

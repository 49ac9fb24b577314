// A secret file that a deployment would send is a hazard. It is not left out instead: a service may
// need it, and a folder must give the same bundle on every machine.
import { appendFile, readFile } from "node:fs/promises";
import { join, relative } from "node:path";
import type { HazardJson, StackSpecJson } from "@waggle/client";
import { ignoreAbsence } from "../absence.ts";
import { lineFor } from "../artifacts/dockerignore.ts";
import { noticeForPaths } from "../artifacts/notices.ts";
import type { OwnHazard } from "../hazards.ts";
import { NOTICE_PATHS_MAX, SECRET_SEARCH_BYTES_MAX } from "../limits.ts";
import type { SentFolder } from "./folders.ts";
import { recognize } from "./recognize.ts";
import type { SecretFile } from "./search.ts";

const CODE = "secret-file";

const MOVE =
  "Move them out of the mounted folder. If the service needs one, give it under `secrets`";

/** The secret files that would be sent from one folder. */
export interface Finding {
  readonly folder: Omit<SentFolder, "isSent"> & {
    /** What to do if no `.dockerignore` applies. */
    readonly advice?: string;
  };
  readonly files: readonly SecretFile[];
}

/**
 * The hazard of a finding, if it has files.
 * @param project - The folder of the project.
 */
export function hazardOf(
  { folder, files }: Finding,
  project: string,
  onEdit?: () => void,
): OwnHazard | undefined {
  const { subject, path, fate, ignoreFile, advice = MOVE } = folder;
  const names = files.map(({ name, what }) => `${relative(project, join(path, name))} (${what})`);
  const [text] = noticeForPaths(names, `${subject}: these secret files would ${fate}`);
  if (text === undefined) return undefined;
  if (ignoreFile === undefined) return { Code: CODE, Message: `${text}. ${advice}.` };
  const lines = files.map(({ name }) => lineFor(name));
  const more = lines.length > NOTICE_PATHS_MAX ? " and the others" : "";
  const quoted = lines.slice(0, NOTICE_PATHS_MAX).map((line) => `\`${line}\``);
  const edit = `Add the line${lines.length > 1 ? "s" : ""} ${quoted.join(", ")}${more} to ${relative(project, ignoreFile)}`;
  return {
    Code: CODE,
    Message: `${text}. ${edit}. To send a file on purpose, put ! before its line, as in \`!${lines[0]}\`.`,
    remedy: {
      question: `${edit}, and go on?`,
      apply: () => appendLines(ignoreFile, lines).then(onEdit),
    },
  };
}

/** The lines go to the end, because the last one that matches decides. */
async function appendLines(file: string, lines: readonly string[]): Promise<void> {
  const old = (await readFile(file, "utf8").catch(ignoreAbsence)) ?? "";
  const text = lines.map((line) => `${line}\n`).join("");
  if (`\n${old}`.endsWith(`\n${text}`)) return;
  await appendFile(file, old === "" || old.endsWith("\n") ? text : `\n${text}`);
}

/** A hazard for each config whose content is a secret. */
export function secretsInConfigs({ Configs = [] }: StackSpecJson): HazardJson[] {
  return Configs.flatMap(({ Name, Data = "" }) => {
    const start = Buffer.from(Data, "base64").subarray(0, SECRET_SEARCH_BYTES_MAX);
    const secret = recognize(start, Name);
    if (secret === undefined || secret.isSuspected === true) return [];
    const Message = `${Name}: this config holds ${secret.what}, and would be shown to all who may list configs. Give the file to the service under \`secrets\`.`;
    return { Code: CODE, Message };
  });
}

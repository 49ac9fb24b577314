import { readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../errors.ts";
import { readTlsAddress, type TlsAddress } from "./addresses.ts";
import { ContextError, invalidArgument } from "./errors.ts";
import { writeFileAtomically } from "./atomic-write.ts";

/** A user's credentials for mutual TLS with the managers, as PEM. */
export interface Credentials {
  readonly authority: string;
  readonly certificate: string;
  readonly key: string;
}

/** The names that the docker command line expects in `DOCKER_CERT_PATH`. */
export const CREDENTIAL_FILES = {
  authority: "ca.pem",
  certificate: "cert.pem",
  key: "key.pem",
} as const;

/** The prefix of an exported context. */
export const EXPORT_PREFIX = "WGLCTX-1-";

/**
 * Reads a user's credentials from a folder.
 *
 * @throws ContextError `unreadable`
 */
export function readCredentials(folder: string): Credentials {
  const read = (part: keyof Credentials): string =>
    readFileSync(join(folder, CREDENTIAL_FILES[part]), "utf8");
  try {
    return { authority: read("authority"), certificate: read("certificate"), key: read("key") };
  } catch (cause) {
    const message = `cannot read the key of the context (${messageOf(cause)}). Add the context again, with a new invitation.`;
    throw new ContextError("unreadable", message, { cause });
  }
}

/**
 * Writes the credentials to files that only this user can read.
 * @throws ContextError `unwritable`
 */
export async function writeCredentials(folder: string, credentials: Credentials): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const part of ["authority", "certificate", "key"] as const) {
    await writeFileAtomically(join(folder, CREDENTIAL_FILES[part]), (partial) =>
      writeFile(partial, credentials[part], { mode: 0o600 }),
    );
  }
}

/** A context with its key. */
export interface ExportedContext {
  readonly machines: readonly TlsAddress[];
  readonly credentials: Credentials;
}

/** Serializes a context as a single word, so that CI systems can mask it in logs. */
export function formatExport({ machines, credentials }: ExportedContext): string {
  const json = JSON.stringify({ ...credentials, machines: machines.map(({ url }) => url) });
  return EXPORT_PREFIX + Buffer.from(json).toString("base64url");
}

/**
 * Parses an exported context. Errors never contain the text.
 * @param source - Where the text came from.
 * @throws ContextError
 */
export function parseExport(text: string, source: string): ExportedContext {
  try {
    const json = Buffer.from(text.trim().slice(EXPORT_PREFIX.length), "base64url").toString();
    const { machines, ...credentials } = JSON.parse(json) as Credentials & { machines: string[] };
    const parts = [credentials.authority, credentials.certificate, credentials.key, machines[0]];
    if (parts.every((part) => typeof part === "string")) {
      return { machines: machines.map(readTlsAddress), credentials };
    }
  } catch {
    // Discard the parse error, because its message may quote the key.
  }
  throw invalidArgument(
    `${source} is not a complete context. It must be the whole output of \`swarm-node context export\`, not an invitation.`,
  );
}

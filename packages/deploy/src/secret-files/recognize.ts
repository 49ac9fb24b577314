/** What a file holds. */
export interface Secret {
  /** Such as `a join token`. */
  readonly what: string;
  /** Whether it only looks like a secret. Projects ship such files on purpose, as for tests. */
  readonly isSuspected?: boolean;
  /** Whether it gives access to a swarm or to its backups. */
  readonly isOwn?: boolean;
}

/** The formats that `swarm-node` writes or reads. */
const FORMATS: readonly (readonly [pattern: RegExp, what: string])[] = [
  [/^waggle-backup \d+\n/, "a backup"],
  [/SWMKEY-1-[A-Za-z\d+/]{43}/, "a backup key or unlock key"],
  [/WGLCTX-1-[\w-]{100}/, "a user's credentials"],
  [/WGLINV-1-[\w-]{50}/, "an invitation"],
  [/(?:SWM|WG)TKN-1-[a-z\d]{50}-[a-z\d]{25}/, "a join token"],
];

const BUCKET_KEY =
  /^[ \t]*(?:export )?aws_secret_access_key[ \t]*=[ \t]*(["']?)[\w+/=-]{6,}\1[ \t]*(?:[#;].*)?$/im;
const PRIVATE_KEY = /^-----BEGIN [A-Z ]*PRIVATE KEY-----\r?\n[\w+/]/m;
const PASSWORD = /^(?:export )?\w*(?:PASSWORD|SECRET|TOKEN|(?:API|SECRET)_KEY)=["']?[^\s"'$]/m;

const ENV_FILE = /^\.env\b|\.env$/;
const TEMPLATE = /\.(?:example|sample|template|dist|md)$/;

/** Whether a file has the name of an environment file. */
export function hasEnvName(name: string): boolean {
  return ENV_FILE.test(name);
}

/**
 * Recognizes a secret by the beginning of a file.
 * @param name - The name of the file, without its folder.
 * @param isEnvFile - Whether it may have lines `NAME=VALUE`, whatever its name.
 */
export function recognize(content: Buffer, name: string, isEnvFile = false): Secret | undefined {
  // Without its zero bytes and its byte order mark, UTF-16 as PowerShell writes it reads as ASCII.
  const text = content.toString("latin1").replace(/^[\x80-\xff]+|\0+/g, "");
  const [, what] = FORMATS.find(([pattern]) => pattern.test(text)) ?? [];
  if (what !== undefined) return { what, isOwn: true };
  if (TEMPLATE.test(name)) return undefined;
  if (BUCKET_KEY.test(text)) return { what: "credentials of a bucket" };
  if (PRIVATE_KEY.test(text)) return { what: "looks like a private key", isSuspected: true };
  if ((isEnvFile || hasEnvName(name)) && PASSWORD.test(text)) {
    return { what: "seems to set a password", isSuspected: true };
  }
  return undefined;
}

/** What a file holds. */
export interface Secret {
  /** Such as `a join token`. */
  readonly what: string;
  /** Whether it only looks like a secret. Projects ship such files on purpose, as for tests. */
  readonly isSuspected?: boolean;
  /** Whether it is a private key, which a service may get by a mount. */
  readonly isKey?: boolean;
  /** Whether it counts only if Git ignores it. */
  readonly mustBeIgnored?: boolean;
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
const PRIVATE_KEY = /(?:^|"private_key": *")-----BEGIN [A-Z ]*PRIVATE KEY-----(?:\r?\n|\\n)[\w+/]/m;
const PASSWORD =
  /^(?:export )?\w*(?:PASS(?:WORD|WD)?|SECRET|TOKEN|(?:ACCESS|API|PRIVATE|SECRET)_?KEY)=["']?[^\s"'$]/m;
const URL_WITH_PASSWORD = /^[^#\n]*:\/\/[^\s/@:]*:[^\s/@$]+@/m;
/** A value other than a small number or a switch. */
const VALUE = /^(?:export )?(?!COMPOSE_)\w+ *= *["']?(?!(?:\d{1,5}|true|false)["']?\s*$)[^\s"'#]/m;

/** A token as CI systems and `git clone` leave it in the configuration of a repository. */
const GIT_TOKEN =
  /^\s*extraheader *= *"?authorization:|^\s*(?:(?:push)?url *= *|\[url )"?https?:\/\/(?:[^\s/@:]*:|gh[a-z]_|github_pat_|glpat-)[^\s/@]+@/im;

/** The files in which tools keep logins. */
const LOGINS: readonly (readonly [name: RegExp, content: RegExp, what: string])[] = [
  [/^config(?:\.worktree)?$|^\.gitconfig$/, GIT_TOKEN, "a token for Git"],
  [/^\.git-credentials$/, URL_WITH_PASSWORD, "a token for Git"],
  [/^\.npmrc$/, /^[^#;\n]*_(?:authToken|auth|password) *= *["']?[^\s"'$]/m, "a token for npm"],
  [/^\.netrc$/, /\bpassword\s+[^\s$]/, "a password"],
  [/^config\.json$/, /"auths"[^]*"(?:auth|identitytoken)": *"[^"]/, "a login to a registry"],
];

const ENV_FILE = /^\.env(?:rc)?\b|\.env$/;
const TEMPLATE = /\.(?:example|sample|template|dist|md)$/;

/** Whether a file has the name of a sample or of documentation. */
export function hasTemplateName(name: string): boolean {
  return TEMPLATE.test(name);
}

/** Whether a file has the name of an environment file. */
export function hasEnvName(name: string): boolean {
  return ENV_FILE.test(name);
}

/**
 * Recognizes a secret by the beginning of a file.
 * @param name - The name of the file, without its folder.
 * @param isLoaded - Whether the project reads it, perhaps as an environment file.
 */
export function recognize(content: Buffer, name: string, isLoaded = false): Secret | undefined {
  const text = toText(content);
  const [, what] = FORMATS.find(([pattern]) => pattern.test(text)) ?? [];
  if (what !== undefined) return { what, isOwn: true };
  if (hasTemplateName(name)) return undefined;
  // Every file gets here, and a search for a word is much faster than one at each start of a line.
  if (/aws_secret_access_key/i.test(text) && BUCKET_KEY.test(text)) {
    return { what: "credentials of a bucket" };
  }
  const suspicion = suspect(text, name, isLoaded);
  return suspicion && { ...suspicion, isSuspected: true };
}

/** Drops a byte order mark and zero bytes, so that the UTF-16 of PowerShell reads as ASCII. */
function toText(content: Buffer): string {
  let start = 0;
  while ((content[start] ?? 0) >= 0x80) start++;
  if (!content.includes(0)) return content.toString("latin1", start);
  const kept = Buffer.allocUnsafe(content.length);
  let length = 0;
  for (let at = start; at < content.length; at++) {
    const byte = content[at] ?? 0;
    if (byte !== 0) kept[length++] = byte;
  }
  return kept.toString("latin1", 0, length);
}

function suspect(text: string, name: string, isLoaded: boolean): Secret | undefined {
  const [, , what] = LOGINS.find(([file, login]) => file.test(name) && login.test(text)) ?? [];
  if (what !== undefined) return { what };
  if (text.includes("PRIVATE KEY-----") && PRIVATE_KEY.test(text)) {
    return { what: "looks like a private key", isKey: true };
  }
  if (isLoaded && VALUE.test(text)) return { what: "an environment file of the project" };
  if (!isLoaded && !hasEnvName(name)) return undefined;
  if (PASSWORD.test(text) || (!isLoaded && URL_WITH_PASSWORD.test(text))) {
    return { what: "seems to set a password" };
  }
  if (!VALUE.test(text)) return undefined;
  return { what: "an environment file that Git ignores", mustBeIgnored: true };
}

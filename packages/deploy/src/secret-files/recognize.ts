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
  // Without its zero bytes and its byte order mark, UTF-16 as PowerShell writes it reads as ASCII.
  const text = content.toString("latin1").replace(/^[\x80-\xff]+|\0+/g, "");
  const [, what] = FORMATS.find(([pattern]) => pattern.test(text)) ?? [];
  if (what !== undefined) return { what, isOwn: true };
  if (hasTemplateName(name)) return undefined;
  if (BUCKET_KEY.test(text)) return { what: "credentials of a bucket" };
  const suspicion = suspect(text, name, isLoaded);
  return suspicion && { ...suspicion, isSuspected: true };
}

function suspect(text: string, name: string, isLoaded: boolean): Secret | undefined {
  const [, , what] = LOGINS.find(([file, login]) => file.test(name) && login.test(text)) ?? [];
  if (what !== undefined) return { what };
  if (PRIVATE_KEY.test(text)) return { what: "looks like a private key", isKey: true };
  if (isLoaded && VALUE.test(text)) return { what: "an environment file of the project" };
  if (!isLoaded && !hasEnvName(name)) return undefined;
  if (PASSWORD.test(text) || (!isLoaded && URL_WITH_PASSWORD.test(text))) {
    return { what: "seems to set a password" };
  }
  if (!VALUE.test(text)) return undefined;
  return { what: "an environment file that Git ignores", mustBeIgnored: true };
}

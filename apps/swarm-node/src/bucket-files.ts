// Reads the files that give access to a bucket. No error repeats their content.
import { X509Certificate } from "node:crypto";
import { InvalidArgumentError } from "commander";

const DEFAULT_PROFILE = "default";
const SECTION = /^\[\s*(?:profile\s+)?([^\]]+?)\s*\]\s*(?:[#;].*)?$/;
// A comment needs a space before it, because a secret may contain "#" or ";".
const SETTING = /^(?:export\s+)?(AWS_\w+)\s*=\s*(["']?)(\S*?)\2(?:\s+[#;].*)?$/i;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** The swarm state has room for this much. */
const CERTIFICATES_CHARS_MAX = 100_000;

interface Setting {
  readonly profile: string;
  readonly name: string;
  readonly value: string;
}

/**
 * Parses a file of environment variables, or the credentials file of the AWS CLI.
 * @throws InvalidArgumentError
 */
export function parseCredentials(
  text: string,
  wantedProfile?: string,
): { accessKeyId: string; secretAccessKey: string } {
  const settings = parseSettings(text);
  const profile = chooseProfile(settings, wantedProfile);
  const where = `${profile === DEFAULT_PROFILE ? "" : `the profile ${profile} in `}the credentials file`;
  const valuesOf = (name: string): Set<string> =>
    new Set(
      settings
        .filter((each) => each.profile === profile && each.name === name)
        .map(({ value }) => value),
    );
  if (valuesOf("AWS_SESSION_TOKEN").size > 0) {
    throw invalid(
      `${where} has a session token, but temporary credentials would expire between backups`,
      "Use a permanent access key, without AWS_SESSION_TOKEN.",
    );
  }
  const valueOf = (name: string): string => {
    const [value, ...others] = valuesOf(name);
    if (value !== undefined && others.length === 0) return value;
    throw invalid(`${where} must have exactly one line ${name}=VALUE`);
  };
  return {
    accessKeyId: valueOf("AWS_ACCESS_KEY_ID"),
    secretAccessKey: valueOf("AWS_SECRET_ACCESS_KEY"),
  };
}

function parseSettings(text: string): Setting[] {
  const settings: Setting[] = [];
  let profile = DEFAULT_PROFILE;
  for (const line of text.split(/[\r\n]/).map((each) => each.trim())) {
    profile = SECTION.exec(line)?.[1] ?? profile;
    const [, name = "", , value = ""] = SETTING.exec(line) ?? [];
    if (value !== "") settings.push({ profile, name: name.toUpperCase(), value });
  }
  return settings;
}

function chooseProfile(settings: readonly Setting[], wanted: string | undefined): string {
  const keys = settings.filter(({ name }) => name.includes("ACCESS_KEY"));
  const profiles = [...new Set(keys.map(({ profile }) => profile))];
  if (wanted === undefined && profiles.length <= 1) return profiles[0] ?? DEFAULT_PROFILE;
  const profile = wanted ?? DEFAULT_PROFILE;
  if (profiles.includes(profile)) return profile;
  throw invalid(
    `the credentials file has no access key for the profile ${profile}`,
    profiles.length === 0 ? "" : `Choose one with --credentials-profile: ${profiles.join(", ")}.`,
  );
}

/**
 * Returns the PEM certificates in the text, and nothing else of it.
 * @throws InvalidArgumentError
 */
export function parseCaFile(text: string): string {
  const advice = "Give --ca-file only the certificate of the authority, in PEM format.";
  if (text.includes("PRIVATE KEY")) throw invalid("the CA file contains a private key", advice);
  const certificates = (text.match(CERTIFICATE) ?? []).map((pem) => {
    try {
      return new X509Certificate(pem).toString();
    } catch {
      throw invalid("the CA file has a damaged certificate", advice);
    }
  });
  if (certificates.length === 0) throw invalid("the CA file has no certificate", advice);
  const joined = certificates.join("");
  if (joined.length > CERTIFICATES_CHARS_MAX) throw invalid("the CA file is too large", advice);
  return joined;
}

function invalid(reason: string, advice = ""): InvalidArgumentError {
  return new InvalidArgumentError(`${reason}. Nothing changed. ${advice}`.trimEnd());
}

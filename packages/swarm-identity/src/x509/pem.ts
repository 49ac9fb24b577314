const LINE_LENGTH = 64;

/**
 * Writes PEM in its canonical form: lines of 64 characters, and a line feed at the end of each
 * line.
 */
export function toPem(label: string, der: Uint8Array): string {
  const text = Buffer.from(der).toString("base64");
  const lines = text.match(new RegExp(`.{1,${LINE_LENGTH}}`, "gu")) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ""].join("\n");
}

/**
 * Returns the DER of every block with this label. Text between blocks is ignored, as in OpenSSL.
 */
export function fromPem(label: string, text: string): Buffer[] {
  const begin = `-----BEGIN ${label}-----`;
  const end = `-----END ${label}-----`;
  return text
    .split(begin)
    .slice(1)
    .map((rest) => Buffer.from(rest.slice(0, Math.max(0, rest.indexOf(end))), "base64"));
}

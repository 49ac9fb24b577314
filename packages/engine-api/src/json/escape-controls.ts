/** Control characters, line separators, and characters that reverse the direction of text. */
const INVISIBLE = /[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Escapes characters that a terminal would interpret, e.g. `\x1b`. Messages and names of nodes can
 * contain texts of users, such as a command that does not exist, and clients print them as they
 * are. Specs are data and stay unchanged.
 */
export function escapeControls(text: string): string {
  return text.replace(INVISIBLE, escapeCharacter);
}

/** Like {@link escapeControls}, but keeps line breaks. */
export function escapeControlsInLines(text: string): string {
  return text.split("\n").map(escapeControls).join("\n");
}

function escapeCharacter(character: string): string {
  if (character === "\n") return String.raw`\n`;
  if (character === "\t") return String.raw`\t`;
  const code = character.charCodeAt(0).toString(16);
  return code.length <= 2 ? `\\x${code.padStart(2, "0")}` : `\\u${code}`;
}

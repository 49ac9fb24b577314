/** A control sequence (CSI), such as a colour or a cursor movement. It may be cut off. */
const CONTROL_SEQUENCE = /(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]?/;
/** A terminated control string: OSC, DCS, SOS, PM or APC. */
const CONTROL_STRING =
  /(?:\x1b[\]PX^_]|[\x90\x98\x9d-\x9f])[^\x07\x1b\x80-\x9f]*(?:\x07|\x1b\\|\x9c)/;
/** Any other escape sequence, or a control character except the tab. */
const OTHER_CONTROL = /\x1b[ -/]*[0-~]?|[\0-\x08\n-\x1f\x7f-\x9f]/;
const CONTROLS = new RegExp(
  [CONTROL_SEQUENCE, CONTROL_STRING, OTHER_CONTROL].map(({ source }) => source).join("|"),
  "g",
);
/** Select Graphic Rendition: sets colours and text styles. */
const SGR = /^\x1b\[[\d:;]*m$/;
const RESET = "\x1b[0m";

/**
 * Makes the output of a task safe for a terminal. Keeps colours, tabs and line feeds, and removes
 * all other escape sequences and control characters. Colours are reset at the end of each line. An
 * incomplete sequence is removed too, so the results of two calls cannot combine into one.
 */
export function sanitizeForTerminal(text: string, { color = true } = {}): string {
  return text
    .split("\n")
    .map((line) => {
      const safe = line.replaceAll(CONTROLS, (control: string, index: number) => {
        // Progress bars separate their updates with carriage returns.
        if (control === "\r") return index === line.length - 1 ? "" : " ";
        return color && SGR.test(control) ? control : "";
      });
      return safe.includes("\x1b") && !safe.endsWith(RESET) ? safe + RESET : safe;
    })
    .join("\n");
}

/**
 * Escapes DEL and the C1 controls, which `JSON.stringify` leaves as they are. The value is
 * unchanged.
 */
export function escapeJsonForTerminal(json: string): string {
  return json.replaceAll(/[\x7f-\x9f]/g, (control) => `\\u00${control.charCodeAt(0).toString(16)}`);
}

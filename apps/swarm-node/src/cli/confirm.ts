/** Asks a question at the terminal. Only `y` and `yes` agree; Ctrl-C and Ctrl-D do not. */
export async function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  const { createInterface } = await import("node:readline");
  process.stderr.write(`${question} [y/N] `);
  for await (const line of createInterface({ input: process.stdin, terminal: false, signal })) {
    process.stdin.unref();
    return /^y(?:es)?$/i.test(line.trim());
  }
  process.stderr.write("\n");
  return false;
}

import { dirname } from "node:path";
import { createDocker, type LocalNode } from "@waggle/local-swarm/testing";

/** Runs the docker command line against a manager. The first words are separated by spaces. */
export async function docker(
  manager: LocalNode,
  words: string,
  ...more: string[]
): Promise<string> {
  const { socketPath, dataDirectory } = manager;
  const program = createDocker({ directory: dirname(dataDirectory), socketPath });
  return (await program.run(...words.split(" "), ...more)).trim();
}

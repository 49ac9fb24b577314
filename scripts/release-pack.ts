// `npm run release:pack -- FOLDER [PACKAGE…]`: packs all libraries into a folder, or these and what
// they depend on.
import { resolve } from "node:path";
import { packLibraries } from "./release/pack.ts";

const [folder, ...names] = process.argv.slice(2);
try {
  if (folder === undefined) throw new Error("usage: npm run release:pack -- FOLDER [PACKAGE…]");
  // npm runs scripts in the root, and names the folder of the user in this variable.
  const destination = resolve(process.env["INIT_CWD"] ?? ".", folder);
  const archives = await packLibraries(resolve(import.meta.dirname, ".."), destination, names);
  console.log(`\nIn your project, run:\nnpm install ${archives.join(" ")}`);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}

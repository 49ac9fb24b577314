// `npm run build` and `npm run check:pkg`: runs a task of turbo in all packages.
import { runTurbo } from "./run-turbo.ts";

process.exitCode = (await runTurbo(process.argv.slice(2))) ? 0 : 1;

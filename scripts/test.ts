// `npm test`: runs the checks of the repository. `npm test -- STAGE…` runs only these.
import { isCi } from "./needs.ts";
import { runStages } from "./run-stages.ts";
import { type Stage, STAGES } from "./test-stages.ts";

function chooseStages(wanted: readonly string[]): Stage[] {
  const names = STAGES.map(({ name }) => name);
  const unknown = wanted.filter((name) => !names.includes(name));
  if (unknown.length > 0) {
    console.error(`no such stage: ${unknown.join(", ")}; there are ${names.join(", ")}`);
    process.exit(2);
  }
  if (wanted.length > 0) return STAGES.filter(({ name }) => wanted.includes(name));
  return STAGES.filter(({ runs }) => runs === undefined || (runs === "in CI" && isCi));
}

await runStages(chooseStages(process.argv.slice(2)));

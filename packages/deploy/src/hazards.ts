import type { HazardJson } from "@waggle/client";
import { DeployError } from "./errors.ts";
import type { ApplyOptions } from "./options.ts";

/** A hazard that this machine has found. */
export interface OwnHazard extends HazardJson {
  /** An edit of the project that removes the hazard. Applying it twice does no harm. */
  readonly remedy?: { readonly question: string; apply(): Promise<void> } | undefined;
}

/**
 * Reports the hazards, and resolves if each is accepted or remedied. A dry run only reports them.
 * @throws DeployError `hazard`
 */
export type HazardGate = (hazards: readonly OwnHazard[]) => Promise<void>;

/** Creates the gate of one deployment. It asks about no hazard twice, also after a new plan. */
export function createHazardGate(options: ApplyOptions): HazardGate {
  const { accept = [], confirmHazard, confirmRemedy, dryRun = false, onEvent } = options;
  const passed = new Set<string>();
  const agreed = new Set<string>();
  return async (hazards) => {
    const refused: HazardJson[] = [];
    for (const { remedy, ...hazard } of hazards.filter(({ Message }) => !passed.has(Message))) {
      if (remedy !== undefined && agreed.has(remedy.question)) {
        await remedy.apply();
        continue;
      }
      const isAccepted = accept.includes(hazard.Code);
      onEvent?.({ type: "hazard", hazard, isAccepted });
      if (isAccepted || dryRun) passed.add(hazard.Message);
      else if (remedy !== undefined && (await confirmRemedy?.(remedy.question)) === true) {
        agreed.add(remedy.question);
        await remedy.apply();
      } else if ((await confirmHazard?.(hazard)) === true) {
        passed.add(hazard.Message);
      } else if (confirmHazard === undefined) refused.push(hazard);
      else throw new DeployError("hazard", refusalOf([hazard]), { hazards: [hazard] });
    }
    if (refused.length > 0) {
      throw new DeployError("hazard", refusalOf(refused), { hazards: refused });
    }
  };
}

/** The distinct codes of the hazards. */
export function codesOf(hazards: readonly HazardJson[]): string[] {
  return [...new Set(hazards.map(({ Code }) => Code))];
}

function refusalOf(hazards: readonly HazardJson[]): string {
  const what = hazards.length === 1 ? "a hazard" : `${hazards.length} hazards`;
  return `stopped at ${what}. Nothing changed. To go on anyway, add \`--accept ${codesOf(hazards).join(",")}\`.`;
}

import type { ApplyOptions } from "@waggle/deploy";
import type { CliIo } from "../io/cli-io.ts";

/** The options that decide about hazards. */
export interface HazardFlags {
  /** Each value is one code, or several with commas. */
  readonly accept?: readonly string[];
  readonly yes?: boolean;
}

/** A terminal asks for each hazard. With `--yes` it does not: a CI job can have one, too. */
export function hazardOptions(
  { accept = [], yes = false }: HazardFlags,
  { confirm }: Pick<CliIo, "confirm">,
): Pick<ApplyOptions, "accept" | "confirmHazard" | "confirmRemedy"> {
  const ask = yes ? undefined : confirm;
  return {
    accept: accept.flatMap((codes) => codes.split(/[\s,]+/)),
    confirmHazard: ask && (() => ask("Accept this hazard?")),
    confirmRemedy: ask,
  };
}

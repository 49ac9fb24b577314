import type { FileContent } from "@waggle/swarm-state";
import { invalid } from "../../errors.ts";
import { CONFIG_BYTES_END, FILE_NAME_LENGTH_MAX, SECRET_BYTES_END } from "../limits.ts";
import { validateFileTemplate } from "./templates.ts";

const fileName = /^[a-zA-Z0-9]+(?:[a-zA-Z0-9-_.]*[a-zA-Z0-9])?$/;
const base64 = /^[A-Za-z0-9+/]*={0,2}$/;

/**
 * Checks a secret or config on its own.
 * @throws ControlError `invalid-argument` with Docker's text.
 */
export function validateFileContent(kind: "secret" | "config", spec: FileContent): void {
  if (spec.name === "") throw invalid("name must be provided");
  if (spec.name.length > FILE_NAME_LENGTH_MAX || !fileName.test(spec.name)) {
    throw invalid(
      "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end character must be [a-zA-Z0-9]",
    );
  }
  if (spec.data.length % 4 !== 0 || !base64.test(spec.data)) {
    throw invalid(`${kind} data must be base64`);
  }
  const bytes = (spec.data.length / 4) * 3 - (/=*$/.exec(spec.data)?.[0].length ?? 0);
  const end = kind === "secret" ? SECRET_BYTES_END : CONFIG_BYTES_END;
  if (bytes === 0 || bytes >= end) {
    throw invalid(`${kind} data must be larger than 0 and less than ${end} bytes`);
  }
  validateFileTemplate(kind, spec);
}

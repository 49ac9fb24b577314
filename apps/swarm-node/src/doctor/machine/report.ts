import type { Finding } from "@waggle/node/host";

type Report = (message: string, fix?: string) => Finding;

/** Creates the findings of one check, with a function for each level. */
export function reportOn(check: string, subject = check): Record<Finding["level"], Report> {
  const at =
    (level: Finding["level"]): Report =>
    (message, fix) => ({ check, subject, level, message, ...(fix !== undefined && { fix }) });
  return { ok: at("ok"), warning: at("warning"), fault: at("fault") };
}

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { NodeError } from "../base/errors.ts";
import type { NodeProgram } from "../base/setup.ts";

/** This package as it is installed. @throws NodeError `invalid-argument` in a bundle. */
export function installedProgram(): NodeProgram {
  try {
    const manifest = readFileSync(new URL("../../package.json", import.meta.url), "utf8");
    const { name, version } = JSON.parse(manifest) as { name: string; version: string };
    if (name !== "@waggle/node") throw new Error(`found the package ${name}`);
    const isSource = import.meta.url.endsWith(".ts");
    const file = fileURLToPath(
      new URL(`fallback-dns-main.${isSource ? "ts" : "js"}`, import.meta.url),
    );
    const options = isSource ? ["--conditions=@waggle/source"] : [];
    return { version, nameStandIn: [process.execPath, ...options, file] };
  } catch (cause) {
    throw new NodeError(
      "invalid-argument",
      "@waggle/node cannot find its own files, as in a bundle. The node was not started. Pass the option `program`.",
      { cause },
    );
  }
}

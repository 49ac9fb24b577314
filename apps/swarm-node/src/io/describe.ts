import type { FindingJson, RouteJson, WhoAmIJson } from "@waggle/client";
import { LOCAL } from "@waggle/client/internal";
import type { CliIo } from "./cli-io.ts";
import { ago, renderLines, useCliTerms } from "./output.ts";

/** Formats a user, such as `ci (role deploy: shop, blog)`. */
export function describeUser({ Name, Role, Stacks }: Omit<WhoAmIJson, "Managers">): string {
  const stacks = Stacks.length === 0 ? "" : `: ${Stacks.join(", ")}`;
  return `${Name || "the owner of the node's socket"} (role ${Role}${stacks})`;
}

/** Says where commands go after `name` has become the current context. */
export function describeUse(name: string, { env }: CliIo): string {
  const stronger = [
    "WAGGLE_SOCKET",
    "WAGGLE_DATA_DIR",
    "WAGGLE_CONTEXT",
    "WAGGLE_CREDENTIALS",
  ].find((variable) => env[variable] && env[variable] !== name);
  const but =
    stronger === undefined ? "" : `In this shell they do not, because ${stronger} is set.\n`;
  return name === LOCAL
    ? `Commands now go to the node of this machine.\n${but}`
    : `Commands now go to the context ${name}. \`swarm-node context use ${LOCAL}\` goes back to this machine.\n${but}`;
}

/** Renders each finding as a paragraph, with an empty line before it. */
export function renderFindings(findings: readonly FindingJson[]): string {
  return findings
    .map(({ Severity: severity, Text: text, Details: details, Advice: advice, Time: time }) => {
      const age = time === null ? "" : ` (${ago(time)})`;
      const lines = [
        `${severity === "problem" ? "PROBLEM" : "note"}: ${text}${age}`,
        ...details.map((detail) => `  - ${detail}`),
        ...advice.map((line) => `  > ${line}`),
      ];
      return useCliTerms(`\n${lines.join("\n")}\n`);
    })
    .join("");
}

/** Renders each distinct problem as one line. Many routes share the problems of a node. */
export function renderRouteProblems(routes: readonly RouteJson[]): string {
  const problems = routes.flatMap(({ Host, Certificate, Problems }) => {
    const text = Certificate?.Problem;
    if (text === undefined) return Problems;
    return [...Problems, text.startsWith(`${Host} `) ? text : `${Host}: ${text}`];
  });
  return renderLines(new Set(problems));
}

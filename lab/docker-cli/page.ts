/** What became of one option. */
export interface Outcome {
  readonly command: string;
  /** Empty for the command without options. */
  readonly option: string;
  /** The answer, if it was refused. */
  readonly refusal: string | undefined;
  /** Why it neither works nor is refused. */
  readonly fault: string | undefined;
}

const INTRODUCTION = `# The docker command line

All commands of \`docker swarm\`, \`node\`, \`service\`, \`stack\`, \`secret\`, \`config\` and \`network\`. \`npm run docker-cli\` writes this page: it uses
every option with real nodes and Docker Engines, and checks the effect.`;

/** Renders the page from the results of each version of the command line. */
export function renderPage(results: ReadonlyMap<string, readonly Outcome[]>): string {
  const versions = [...results.keys()];
  const merged = mergeVersions(results);
  const commands = [...new Set(merged.map(({ command }) => command))];
  const working = commands.map((command) => {
    const own = merged.filter((outcome) => outcome.command === command);
    const options = own.filter(({ option, refusal }) => option !== "" && refusal === undefined);
    const works = own.some(({ option, refusal }) => option === "" && refusal === undefined);
    return [
      `\`${command}\``,
      works ? "yes" : "no",
      options.map(({ option, only }) => `\`${option}\`${only}`).join(" "),
    ];
  });
  const refused = merged
    .filter(({ refusal }) => refusal !== undefined)
    .map(({ command, option, only, refusal = "" }) => [
      `\`${command}${option === "" ? "" : ` ${option}`}\`${only}`,
      reasonIn(refusal),
    ]);
  return [
    INTRODUCTION,
    `Tried with Docker ${versions.join(" and ")}.`,
    "## Works",
    // The formatter would fill every row up to the longest one.
    `<!-- prettier-ignore -->\n${table(["command", "works", "options that work"], working)}`,
    "## Refused",
    "Nothing changes, and the command prints this reason:",
    table(["command", "answer"], refused),
  ]
    .join("\n\n")
    .concat("\n");
}

/** The answer for a table, without the prefix that all answers of managers have. */
function reasonIn(refusal: string): string {
  return refusal
    .replace(/^rpc error: code = \w+ desc = /, "")
    .replaceAll("|", "\\|")
    .replaceAll(/\s+/g, " ");
}

interface MergedOutcome extends Outcome {
  /** The versions that have this result, if not all do. */
  readonly only: string;
}

function mergeVersions(results: ReadonlyMap<string, readonly Outcome[]>): readonly MergedOutcome[] {
  const found = new Map<string, { readonly outcome: Outcome; readonly versions: string[] }>();
  for (const [version, outcomes] of results) {
    for (const outcome of outcomes) {
      // The versions spell some answers differently.
      const key = JSON.stringify(outcome).toLowerCase();
      const known = found.get(key);
      if (known === undefined) found.set(key, { outcome, versions: [version] });
      else known.versions.push(version);
    }
  }
  return [...found.values()].map(({ outcome, versions }) => ({
    ...outcome,
    only: versions.length === results.size ? "" : ` (${versions.join(", ")})`,
  }));
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");
}

/** Reads which commands and options the page lists as working and as refused. */
export function parsePage(page: string): ReadonlyMap<string, "works" | "refused"> {
  const listed = new Map<string, "works" | "refused">();
  const [works = "", refused = ""] = page.split("\n## Refused\n");
  for (const [, command = "", isWorking, options = ""] of works.matchAll(
    /^\| `([a-z -]+)` +\| (yes|no) +\| (.*)\|$/gm,
  )) {
    if (isWorking === "yes") listed.set(command, "works");
    for (const [, option = ""] of options.matchAll(/`(--[a-z0-9-]+)`/g)) {
      listed.set(`${command} ${option}`, "works");
    }
  }
  for (const [, command = ""] of refused.matchAll(/^\| `([a-z0-9 -]+)`/gm)) {
    listed.set(command, "refused");
  }
  return listed;
}

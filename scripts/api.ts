// Writes reports of what the packages export, so that a diff shows each change of the public API.
//   npm run api                        writes the reports into api/current, and the HTTP reference
//   node scripts/api.ts --check        writes nothing, and fails if the reports are out of date
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { renderEndpointFiles } from "./api/endpoints.ts";
import { findEntryPoints } from "./api/entry-points.ts";
import { extractDeclarations } from "./api/extract.ts";
import { readPages, writePages } from "./api/pages.ts";
import { renderPage, shareDeclarations } from "./api/render.ts";
import { parseReport, type Report } from "./api/report.ts";

const root = resolve(import.meta.dirname, "..");
const currentFolder = join(root, "api", "current");

/** Creates a report for each entry point from the current sources. */
function makeReports(): Map<string, Report> {
  // Does nothing if the declarations are newer than the sources.
  const tsc = join(root, "node_modules", "typescript7", "bin", "tsc");
  // The app refers to all published packages.
  const projects = ["apps/swarm-node", "packages/raft/tsconfig.simkit.json"];
  const { status } = spawnSync(process.execPath, [tsc, "-b", ...projects], {
    cwd: root,
    stdio: "inherit",
  });
  if (status !== 0) {
    console.error(
      "The packages do not compile, so their exports are unknown. Nothing was changed.",
    );
    process.exit(1);
  }
  const declarations = extractDeclarations(findEntryPoints(root), root);
  return shareDeclarations(
    new Map([...declarations].map(([specifier, code]) => [specifier, parseReport(code)])),
  );
}

const pages = new Map(
  [...makeReports()].map(([specifier, report]) => [specifier, renderPage(specifier, report)]),
);
const endpointFiles = [...renderEndpointFiles()];
if (process.argv.includes("--check")) {
  const current = readPages(currentFolder);
  const outdated = [
    ...new Set([...current.keys(), ...pages.keys()])
      .values()
      .filter((specifier) => current.get(specifier) !== pages.get(specifier)),
    ...endpointFiles
      .filter(([file, content]) => readFileSync(join(root, file), "utf8") !== content)
      .map(([file]) => file),
  ];
  if (outdated.length > 0) {
    console.error(["These reports are out of date:", ...outdated].join("\n  "));
    console.error("Run `npm run api`, read the diff, and commit it.");
    process.exitCode = 1;
  }
} else {
  writePages(currentFolder, pages);
  for (const [file, content] of endpointFiles) writeFileSync(join(root, file), content);
}

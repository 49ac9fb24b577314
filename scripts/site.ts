// `npm run site`: builds the manual and the reference of all packages into `dist/site`. Fails if a
// link is broken.
import { join, resolve } from "node:path";
import { Application, TSConfigReader } from "typedoc";
import { findBrokenLinks } from "./site/broken-links.ts";
import { drawDiagrams } from "./site/diagrams.ts";
import { addPages, keepCodeInAnchors, SiteRouter } from "./site/pages.ts";
import { addReference } from "./site/reference.ts";
import { rankSearchResults } from "./site/search.ts";
import { SiteTheme } from "./site/theme.ts";

const root = resolve(import.meta.dirname, "..");
const out = join(root, "dist/site");

const app = await Application.bootstrap(
  {
    name: "Waggle",
    readme: join(root, "README.md"),
    tsconfig: join(root, "scripts/site/tsconfig.reference.json"),
    // The stage `static` checks the types.
    skipErrorChecking: true,
    disableSources: true,
    excludeExternals: true,
    includeHierarchySummary: false,
    validation: { notExported: false },
    groupOrder: ["Functions", "Classes", "Interfaces", "Type Aliases", "*"],
    highlightLanguages: [
      "console",
      "docker",
      "ini",
      "js",
      "json",
      "nginx",
      "sh",
      "sql",
      "ts",
      "yaml",
    ],
    ignoredHighlightLanguages: ["haproxy", "keepalived", "mermaid"],
    headings: { readme: false, document: false },
    markdownItOptions: { html: true, linkify: false },
    markdownItLoader: keepCodeInAnchors,
    searchInComments: true,
    searchInDocuments: true,
    visibilityFilters: {},
    useFirstParagraphOfCommentAsSummary: true,
    customCss: join(root, "scripts/site/style.css"),
    router: "site",
    theme: "site",
  },
  [new TSConfigReader()],
);
app.renderer.defineRouter("site", SiteRouter);
app.renderer.defineTheme("site", SiteTheme);
addReference(app, root);
addPages(app, root);
drawDiagrams(app);
rankSearchResults(app);

const project = await app.convert();
if (project !== undefined) {
  app.validate(project);
  await app.generateDocs(project, out);
  for (const link of findBrokenLinks(out)) app.logger.error(`Broken link in ${link}`);
}
if (project === undefined || app.logger.hasErrors() || app.logger.hasWarnings()) {
  console.error("The site cannot be published. Fix the problems listed above.");
  process.exitCode = 1;
} else console.log(`Open ${join(out, "index.html")}`);

import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, extname, join, relative, resolve } from "node:path";
import {
  type Application,
  Converter,
  DocumentReflection,
  MinimalSourceFile,
  normalizePath,
  type ProjectReflection,
  type Reflection,
  StructureRouter,
} from "typedoc";
import { findFiles } from "../find-files.ts";
import { readPublishedPackages } from "../release/manifests.ts";

const IMAGE = /\.(png|svg|jpg)$/;
const HIGHLIGHTED = /^(js|json|mjs|sh|ts|ya?ml)$/;

/** The path in the repository of the file that a page shows. */
export const pathOf = (page: DocumentReflection): string => String(page.frontmatter["path"]);

/** Pages have the paths of their files, and the reference is in `api/`. */
export class SiteRouter extends StructureRouter {
  protected override getIdealBaseName(reflection: Reflection): string {
    // GitHub Pages leaves out hidden folders.
    if (reflection.isDocument()) return pathOf(reflection).replaceAll(/^\.|\.md$/g, "");
    return super.getIdealBaseName(reflection).replace(/^[^/]+/, "api");
  }
}

/**
 * Adds the Markdown of the manual, the examples and the published packages, and a page for each
 * file that they link to.
 */
export function addPages(app: Application, root: string): void {
  const folders = ["docs", "examples", ...readPublishedPackages(root).map(({ folder }) => folder)];
  const markdown = folders.flatMap((folder) =>
    findFiles(join(root, folder), /^(?!test\/).*\.md$/).map((page) => join(root, folder, page)),
  );

  function addPage(project: ProjectReflection, file: string): DocumentReflection {
    const path = relative(root, file);
    const text = path.endsWith(".md") ? readFileSync(file, "utf8") : showSource(file, path);
    const source = new MinimalSourceFile(text, normalizePath(file));
    const { content } = app.converter.parseRawComment(source, project.files);
    const page = new DocumentReflection(titleOf(path, text), project, content, { path });
    project.addChild(page);
    project.registerReflection(page, undefined, normalizePath(file));
    return page;
  }

  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    const pages = new Map(markdown.map((file) => [file, addPage(project, file)]));
    // A new page can link to further files. TypeDoc reports those that do not exist.
    for (;;) {
      const linked = [...project.files.getMediaPaths()];
      const file = linked.find((one) => !IMAGE.test(one) && existsSync(one));
      if (file === undefined) return;
      const readme = join(file, "README.md");
      const shown = existsSync(readme) ? readme : resolve(file);
      const page = pages.get(shown) ?? addPage(project, shown);
      pages.set(shown, page);
      project.files.registerReflectionPath(file, page);
    }
  });
}

interface Token {
  type: string;
  readonly children: Token[] | null;
}

/** What is used here of markdown-it, for which TypeDoc has no types. */
interface Parser {
  core: { ruler: { push: (name: string, rule: (state: { tokens: Token[] }) => void) => void } };
}

/**
 * TypeDoc leaves the code of a heading out of its anchor and of the table of contents. GitHub does
 * not.
 */
export function keepCodeInAnchors(parser: Parser): void {
  parser.core.ruler.push("code-in-headings", ({ tokens }) => {
    const headings = tokens.filter((_, index) => tokens[index - 1]?.type === "heading_open");
    for (const token of headings.flatMap(({ children }) => children ?? [])) {
      if (token.type === "code_inline") token.type = "text";
    }
  });
}

/** Many packages have a page "Limits", so the title names the package. */
function titleOf(path: string, text: string): string {
  const heading = /^# (.+)$/m.exec(text)?.[1]?.replaceAll("`", "") ?? path;
  const title = path.endsWith("CHANGELOG.md") ? "Changelog" : heading;
  const owner = /^(?:packages|apps)\/([^/]+)\/(?!README).*\.md$/.exec(path)?.[1];
  return owner === undefined ? title : `${owner}: ${title}`;
}

/**
 * Markdown with the text of a file, or the names of the files in a folder. Those of an example are
 * links.
 */
function showSource(file: string, path: string): string {
  if (statSync(file).isDirectory()) {
    const items = findFiles(file, /./).map((name) =>
      path.startsWith("examples/") ? `[${name}](${relative(dirname(file), file)}/${name})` : name,
    );
    return [`# ${path}\n`, ...items].join("\n- ");
  }
  const language = HIGHLIGHTED.exec(extname(file).slice(1))?.[0] ?? "text";
  const fence = "`".repeat(5);
  return `# ${path}\n\n${fence}${language}\n${readFileSync(file, "utf8")}\n${fence}\n`;
}

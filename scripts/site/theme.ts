import {
  DefaultTheme,
  DocumentReflection,
  type NavigationElement,
  type ProjectReflection,
  type Reflection,
} from "typedoc";
import { packageOf } from "../api/entry-points.ts";
import { pathOf } from "./pages.ts";

const MANUAL =
  /^docs\/(?!decisions\/|development\/|README|ARCHITECTURE).*\.md$|^apps\/swarm-node\/[^/]+\.md$/;

/** TypeDoc's theme, with a sidebar in which each package has its guides beside its reference. */
export class SiteTheme extends DefaultTheme {
  override buildNavigation(project: ProjectReflection): NavigationElement[] {
    const link = (target: Reflection): NavigationElement => ({
      text: target.name,
      path: this.router.getFullUrl(target),
      kind: target.kind,
    });
    const pages = (pattern: RegExp): DocumentReflection[] =>
      (project.documents ?? []).filter((page) => pattern.test(pathOf(page)));

    const modules = project.children ?? [];
    const packages = pages(/^packages\/[^/]+\/README\.md$/).flatMap((readme) => {
      const own = modules.filter(({ name }) => packageOf(name) === readme.name);
      if (own.length === 0) return [];
      const guides = ["(docs|examples)/.*", "CHANGELOG"]
        .flatMap((name) => pages(new RegExp(`${pathOf(readme).replace("README", name)}$`)))
        .map((page) => ({ ...link(page), text: page.name.replace(/^\S+: /, "") }));
      const entries = own.map((module) => ({
        ...link(module),
        text: module.name.replace(readme.name, "API ").trim(),
        children: (module.children ?? []).map(link),
      }));
      const children = [...entries, ...guides];
      return [{ ...link(readme), children }];
    });
    const manual = pages(/^docs\/README\.md$/).map((index) => ({
      ...link(index),
      children: [...readSections(index)].map(([text, all]) => ({ text, children: all.map(link) })),
    }));
    const decisions = pages(/^docs\/decisions\/README\.md$/).map(link);
    const development = pages(
      /^(docs\/ARCHITECTURE|docs\/development\/\w+|CONTRIBUTING|lab\/README)\.md$/,
    ).map(link);
    return [
      ...manual,
      { text: "Packages", children: packages },
      { text: "Examples", children: pages(/^examples\/.*\.md$/).map(link) },
      { text: "Development", children: [...development, ...decisions] },
    ];
  }
}

/** Returns the pages that an index links to, by its headings. */
function readSections(index: DocumentReflection): Map<string, DocumentReflection[]> {
  const sections = new Map<string, DocumentReflection[]>();
  let heading = "";
  for (const part of index.content) {
    heading = /^## (.+)$/m.exec(part.text)?.[1] ?? heading;
    if (part.kind !== "relative-link" || part.target === undefined) continue;
    const page = index.project.files.resolve(part.target, index.project);
    if (page instanceof DocumentReflection && MANUAL.test(pathOf(page))) {
      sections.set(heading, [...(sections.get(heading) ?? []), page]);
    }
  }
  // Its pages are in other sections too.
  sections.delete("Quick answers");
  return sections;
}

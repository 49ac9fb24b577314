import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { findFiles } from "../find-files.ts";

const LINK = /<(?:a|img|link|script)\s(?:[^>]*\s)?(?:href|src)="([^"]*)"/g;
const ON_THE_WEB = /^(https?|mailto):/;

/**
 * Returns the links of a built site that lead to no file or no anchor, each with its page. TypeDoc
 * itself does not check links within a page, or those that it generates. Links to the web are not
 * checked.
 */
export function findBrokenLinks(site: string): string[] {
  const targets = new Set(findFiles(site, /./));
  const links = findFiles(site, /\.html$/).flatMap((page) => {
    const html = readFileSync(join(site, page), "utf8");
    for (const [, id = ""] of html.matchAll(/\sid="([^"]+)"/g)) targets.add(`${page}#${id}`);
    return [...html.matchAll(LINK)].map(([, link = ""]) => ({ page, link }));
  });
  return links
    .filter(({ page, link }) => !ON_THE_WEB.test(link) && !targets.has(targetOf(page, link)))
    .map(({ page, link }) => `${page}: ${link}`);
}

function targetOf(page: string, link: string): string {
  // The site may be below the root of its host, so such a link has no target.
  if (link.startsWith("/")) return link;
  const [path = "", anchor = ""] = decodeURI(link).split("#");
  const file = path === "" ? page : join(dirname(page), path.replace(/\/$/, "/index.html"));
  return anchor === "" ? file : `${file}#${anchor}`;
}

import { type Application, IndexEvent, type Reflection, ReflectionKind } from "typedoc";
import { pathOf } from "./pages.ts";

/** By default, thousands of names of fields hide the pages that explain a word. */
export function rankSearchResults({ renderer }: Application): void {
  renderer.on(IndexEvent.PREPARE_INDEX, ({ searchResults, searchFieldWeights }) => {
    searchFieldWeights["name"] = 3;
    for (const result of searchResults) result.relevanceBoost = weightOf(result);
  });
}

/** With 0, the search leaves it out. */
function weightOf(result: Reflection): number {
  if (!result.isDocument()) return result.kindOf(ReflectionKind.Property) ? 0.3 : 1;
  const path = pathOf(result);
  if (!path.endsWith(".md") || path.endsWith("CHANGELOG.md")) return 0;
  return path.startsWith("docs/decisions/") ? 1 : 5;
}

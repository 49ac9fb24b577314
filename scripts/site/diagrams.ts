import { copyFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { type Application, JSX, RendererEvent } from "typedoc";

const MERMAID = "assets/mermaid.js";
/** TypeDoc hides the page at first, and Mermaid cannot measure hidden text. */
const DRAW = `mermaid.initialize({ startOnLoad: false });
new ResizeObserver(() => document.body.offsetWidth > 0 && mermaid.run()).observe(document.body);`;

/**
 * Lets the browser draw the blocks of Mermaid. Only pages with such a block load it, and from the
 * site itself.
 */
export function drawDiagrams({ renderer }: Application): void {
  renderer.hooks.on("body.end", ({ page: { model }, relativeURL }) =>
    model.isDocument() && model.content.some(({ text }) => text.startsWith("```mermaid"))
      ? JSX.createElement("script", { src: relativeURL(MERMAID), onload: DRAW })
      : JSX.createElement(JSX.Fragment, null),
  );
  renderer.on(RendererEvent.END, ({ outputDirectory }) => {
    const script = createRequire(import.meta.url).resolve("@mermaid-js/tiny");
    copyFileSync(script, join(outputDirectory, MERMAID));
  });
}

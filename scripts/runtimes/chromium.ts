import { format } from "node:util";
import { build } from "esbuild";
import { startBrowser } from "../../packages/local-swarm/src/testing/browser.ts";
import { PROGRAM_TIMEOUT_MS, type Runtime } from "./programs.ts";

/** The entry points that need nothing of Node. */
const FOR_BROWSERS = new Set([
  "@waggle/gossip-swim",
  "@waggle/raft-core",
  "@waggle/raft-core/codec",
  "@waggle/raft-storage",
  "@waggle/raft-storage/memory",
  "@waggle/swarm-state",
  "@waggle/swarm-state/store",
  "@waggle/transport",
  "@waggle/transport/memory",
  "@waggle/transport/testing",
]);

/**
 * Runs the programs that import only such entry points. They are bundled without any stand-in for
 * Node.
 */
export const chromium: Runtime = {
  name: "Chromium",
  accepts: ({ imports }) =>
    imports.every((name) => FOR_BROWSERS.has(name) || !/^(node:|@waggle\/)/.test(name)),
  run: async ({ file }) => {
    const outfile = `${file}.bundle.js`;
    await build({
      entryPoints: [file],
      outfile,
      bundle: true,
      format: "esm",
      platform: "browser",
      logLevel: "silent",
      banner: { js: "globalThis.printed = []; console.log = (...all) => printed.push(all);" },
      footer: { js: "globalThis.hasEnded = true;" },
    });
    const browser = await startBrowser();
    try {
      const page = await browser.newPage();
      await Promise.race([
        new Promise((_, failed) => page.on("pageerror", failed)),
        Promise.all([
          page.addScriptTag({ path: outfile, type: "module" }),
          page.waitForFunction("globalThis.hasEnded", null, { timeout: PROGRAM_TIMEOUT_MS }),
        ]),
      ]);
      const printed = await page.evaluate<unknown[][]>("printed");
      return printed.map((values) => format(...values)).join("\n");
    } finally {
      await browser.close();
    }
  },
};

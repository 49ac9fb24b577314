import { resolve } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";

test("the store for own objects loads nothing of the swarm", async () => {
  const { metafile } = await build({
    absWorkingDir: resolve(import.meta.dirname, "../../packages/swarm-state/src"),
    entryPoints: ["object-store/index.ts"],
    bundle: true,
    external: ["crc-32"],
    metafile: true,
    write: false,
  });
  const others = Object.keys(metafile.inputs).filter(
    (file) => !/^(helpers|core|object-store)\//.test(file),
  );
  expect(others).toEqual([]);
});

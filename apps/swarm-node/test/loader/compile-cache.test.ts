import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { ChunkLoader } from "../../src/loader/chunk-loader.ts";
import { CompileCache } from "../../src/loader/compile-cache.ts";

const CODE = Buffer.from("compiled");
const NOBODY = 65_534;

/** An installed program whose cache has one entry. */
function install() {
  const parent = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "compile-cache-")));
  onTestFinished(() => fs.rmSync(parent, { recursive: true }));
  const program = join(parent, "program");
  const bundle = join(program, "bundle");
  fs.mkdirSync(bundle, { recursive: true, mode: 0o755 });
  const open = () => CompileCache.open(program, "node");
  const read = (source = "source") => open()?.read("a.js", source);
  open()?.write("a.js", "source", () => CODE);
  expect(read()).toEqual(CODE);
  const entry = join(program, ".cache/node/a.js");
  const paths = { entry, folder: dirname(entry), caches: join(program, ".cache"), program, parent };
  return { ...paths, bundle, open, read };
}

describe("the compile cache", () => {
  it("has no code for another source of the same length", () => {
    expect(install().read("SOURCE")).toBeUndefined();
  });

  it.each<[string, (entry: string) => void]>([
    ["is empty", (entry) => fs.truncateSync(entry)],
    ["is cut off", (entry) => fs.truncateSync(entry, 35)],
    ["has other bytes", (entry) => fs.appendFileSync(entry, "x")],
    [
      "is a folder",
      (entry) => {
        fs.rmSync(entry);
        fs.mkdirSync(entry);
      },
    ],
  ])("ignores and replaces an entry that %s", (_name, damage) => {
    const { entry, open, read } = install();
    damage(entry);
    expect(read()).toBeUndefined();
    open()?.write("a.js", "source", () => CODE);
    expect(read()).toEqual(CODE);
  });

  describe.each(["entry", "folder", "caches"] as const)("ignores its %s", (name) => {
    it.each([0o775, 0o757, 0o1777])("if others can write it (%i)", (mode) => {
      const installed = install();
      fs.chmodSync(installed[name], mode);
      expect(installed.read()).toBeUndefined();
    });

    it("if it is a symbolic link", () => {
      const installed = install();
      fs.renameSync(installed[name], join(installed.parent, "moved"));
      fs.symlinkSync(join(installed.parent, "moved"), installed[name]);
      expect(installed.read()).toBeUndefined();
    });
  });

  it("does without a folder that cannot be written", () => {
    const { caches, open } = install();
    const cache = open();
    fs.rmSync(caches, { recursive: true });
    fs.writeFileSync(caches, "");
    cache?.write("a.js", "source", () => expect.unreachable());
    expect(open()).toBeUndefined();
  });
});

describe.skipIf(process.geteuid?.() !== 0)("the compile cache of root (needs root)", () => {
  it.each(["entry", "folder", "caches", "program", "parent"] as const)(
    "is ignored if another user owns the %s",
    (name) => {
      const installed = install();
      fs.chownSync(installed[name], NOBODY, NOBODY);
      expect(installed.read()).toBeUndefined();
    },
  );

  it("is ignored below a folder that others can write, unless that is sticky", () => {
    const { parent, read } = install();
    fs.chmodSync(parent, 0o777);
    expect(read()).toBeUndefined();
    fs.chmodSync(parent, 0o1777);
    expect(read()).toEqual(CODE);
  });

  it("is not created in the installation of a user", () => {
    const { program, caches, open } = install();
    fs.rmSync(caches, { recursive: true });
    fs.chownSync(program, NOBODY, NOBODY);
    open();
    expect(fs.existsSync(caches)).toBe(false);
  });
});

describe("the loader", () => {
  const chunk = (body: string) => `(async function (loadChunk, require) { ${body} })`;

  it("runs each chunk once, stores it once, and removes the code of other builds", async () => {
    const { bundle, folder, open } = install();
    fs.writeFileSync(join(bundle, "b.js"), chunk("return { sep: require('node:path').sep };"));
    fs.writeFileSync(join(bundle, "c.js"), chunk("return loadChunk('b.js');"));
    const write = vi.spyOn(CompileCache.prototype, "write");
    onTestFinished(() => write.mockRestore());
    for (let start = 0; start < 2; start++) {
      const loader = new ChunkLoader(bundle, { cache: open() });
      const [b, c] = await Promise.all(["b.js", "c.js"].map(loader.load));
      expect(b).toEqual({ sep: "/" });
      expect(c).toBe(b);
      loader.flush();
      expect(write).toHaveBeenCalledTimes(2);
    }
    expect(fs.readdirSync(folder).sort()).toEqual(["b.js", "c.js"]);
  });

  it("tries again to read a chunk", async () => {
    const { bundle } = install();
    const loader = new ChunkLoader(bundle);
    await expect(loader.load("b.js")).rejects.toMatchObject({ code: "ENOENT" });
    fs.writeFileSync(join(bundle, "b.js"), chunk("return 1;"));
    expect(await loader.load("b.js")).toBe(1);
  });
});

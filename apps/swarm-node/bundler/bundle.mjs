// Builds what is installed as `swarm-node`: the command line, the packages and their libraries in a
// few files of plain JavaScript for Node 26. So it starts fast, installs without dependencies, and
// runs the library versions that were tested. It needs npm only, and is plain JavaScript: it also
// runs when somebody installs the repository by its URL.
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { pageOptions } from "../../dashboard/build.mjs";
import { refuseMutableExports, toChunkFunction } from "./chunk-function.mjs";

const bundler = dirname(fileURLToPath(import.meta.url));
const app = dirname(bundler);
const packages = resolve(app, "../../packages");
// `machine add` builds into a folder of its own.
const outdir = process.env.WAGGLE_BUNDLE_FOLDER ?? join(app, "bundle");
const libraries = join(bundler, "node_modules");

refuseGlobalGitInstall();
installLibraries();
const { build, stop, transform } = await import("esbuild");
rmSync(outdir, { recursive: true, force: true });
const entryPoints = {
  main: "src/main.ts",
  relay: "src/relay-main.ts",
  names: "src/fallback-dns-main.ts",
  // The agent looks for it beside its own code.
  "copy-thread": "../../packages/swarm-agent/src/docker/copies/copy-thread.ts",
};
const { metafile, outputFiles } = await build({
  absWorkingDir: app,
  entryPoints,
  entryNames: "[name]-[hash]",
  write: false,
  outdir,
  bundle: true,
  // Parts that a command does not need are files of their own, loaded on demand.
  splitting: true,
  // Node keeps the text of each file in memory. Names stay, so stack traces can still be read.
  minifyWhitespace: true,
  minifySyntax: true,
  format: "esm",
  platform: "node",
  target: "node26",
  nodePaths: [libraries],
  // Its build for Node reads the environment for each token, and prints the token if `LOG_TOKENS`
  // is set.
  alias: { yaml: join(libraries, "yaml/browser/index.js") },
  plugins: [{ name: "packages", setup: resolvePackages }],
  define: { "import.meta": "importMeta" },
  legalComments: "inline",
  metafile: true,
  logLevel: "warning",
});
refuseMutableExports(Object.keys(metafile.inputs).map((input) => resolve(app, input)));
await writeProgram();
const page = await build({
  ...pageOptions,
  outdir: join(outdir, "dashboard"),
  plugins: [{ name: "packages", setup: resolvePackages }],
  nodePaths: [libraries],
  metafile: true,
});
await stop();
writeFileSync(join(outdir, "dashboard/package.json"), '{ "type": "module" }\n');
mkdirSync(join(outdir, "counter"));
for (const name of ["compose.yaml", "compose.route.yaml", "web.mjs", "counter.mjs"]) {
  copyFileSync(join(app, "../../examples/counter", name), join(outdir, "counter", name));
}
const pageInputs = Object.keys(page.metafile.inputs).map((input) =>
  resolve(pageOptions.absWorkingDir, input),
);
writeFileSync(
  join(outdir, "LICENSES.txt"),
  licenses([...Object.keys(metafile.inputs), ...pageInputs]),
);

/** Writes the chunks, their loader, and for each entry point a file that starts the loader. */
async function writeProgram() {
  await build({
    absWorkingDir: app,
    entryPoints: { loader: "src/loader/start.ts" },
    outdir,
    bundle: true,
    platform: "node",
    target: "node26",
    plugins: [{ name: "packages", setup: resolvePackages }],
    nodePaths: [libraries],
    logLevel: "warning",
  });
  writeFileSync(join(outdir, "package.json"), '{ "type": "commonjs" }\n');
  const texts = new Map(outputFiles.map(({ path, text }) => [basename(path), text]));
  const written = Object.entries(metafile.outputs).map(async ([path, facts]) => {
    const name = basename(path);
    // Short lines keep stack traces readable.
    const style = { minifyWhitespace: true, lineLimit: 160 };
    const { code } = await transform(toChunkFunction(texts.get(name), facts), style);
    writeFileSync(join(outdir, name), `module.exports=${code}`);
    const entry = Object.keys(entryPoints).find((key) => entryPoints[key] === facts.entryPoint);
    if (entry === undefined) return;
    const start = entry === "main" ? "startProgram" : "startHelper";
    const call = `require("./loader.js").${start}(__dirname, "${name}");\n`;
    writeFileSync(join(outdir, `${entry}.js`), call);
  });
  await Promise.all(written);
}

/**
 * `npm install --global git+…` prepares the clone with a second `npm install`, which wrongly
 * is global too and replaces the package by a link to the clone; then npm deletes the clone. The
 * variable tells that npm prepares a clone.
 */
function refuseGlobalGitInstall() {
  const { _PACOTE_NO_PREPARE_: clone, npm_config_global: isGlobal } = process.env;
  if (clone === undefined || isGlobal !== "true") return;
  console.error(
    "npm cannot install a git repository with --global. Nothing was installed. Clone it, and run there:\n\n" +
      "    npm install --global --prefix ~/.local $(npm pack --silent ./apps/swarm-node)\n" +
      '    export PATH="$HOME/.local/bin:$PATH"\n',
  );
  process.exit(1);
}

/** Installs esbuild and the libraries as the lock file says, unless that was done. */
function installLibraries() {
  const lock = readFileSync(join(bundler, "package-lock.json"), "utf8");
  const marker = join(libraries, ".installed-lock.json");
  if (readOptional(marker) === lock) return;
  // Under `npm install --global`, npm tells its scripts to install globally as well.
  const args = ["ci", "--global=false", "--ignore-scripts", "--no-audit", "--no-fund"];
  const { status, error } = spawnSync(
    "npm",
    [...args, "--prefer-offline", "--loglevel=error", "--no-update-notifier"],
    {
      cwd: bundler,
      // Standard output belongs to the program that runs this script.
      stdio: ["ignore", 2, 2],
      shell: process.platform === "win32",
    },
  );
  if (status !== 0) {
    const reason = error?.message ?? "the messages above say why";
    console.error(`swarm-node was not built: \`npm ci\` in ${bundler} failed (${reason}).`);
    process.exit(1);
  }
  writeFileSync(marker, lock);
}

function readOptional(path) {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}

/** Finds `@waggle/…` in the packages' sources, whether or not they are linked into node_modules. */
function resolvePackages({ onResolve }) {
  onResolve({ filter: /^@waggle\// }, ({ path }) => {
    const [, name, ...rest] = path.split("/");
    const { exports } = JSON.parse(readFileSync(join(packages, name, "package.json"), "utf8"));
    const entry = exports[[".", ...rest].join("/")];
    return { path: join(packages, name, entry["@waggle/source"]), sideEffects: false };
  });
}

/** The licences of the libraries in the bundle, which ask to be distributed with them. */
function licenses(inputs) {
  const marker = `${sep}node_modules${sep}`;
  const folders = new Set();
  for (const input of inputs) {
    const path = resolve(app, input);
    const end = path.lastIndexOf(marker) + marker.length;
    if (end < marker.length) continue;
    const [scopeOrName, name] = path.slice(end).split(sep);
    folders.add(join(path.slice(0, end), scopeOrName, scopeOrName.startsWith("@") ? name : ""));
  }
  return [...folders]
    .map(licenseOf)
    .sort()
    .join(`\n${"-".repeat(80)}\n\n`);
}

function licenseOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
  const text = file === undefined ? "" : `\n${readFileSync(join(folder, file), "utf8").trim()}\n`;
  return `${name} ${version} (${license})\n${text}`;
}

import { defineConfig, type OxlintOverride } from "oxlint";
import {
  allowedImports,
  coreFolders,
  nodeLayers,
  nodeTop,
  notSimulated,
  restrictedImports,
  testingImports,
  USE_PLATFORM,
} from "./scripts/import-rules.ts";
import { rules } from "./scripts/lint-rules.ts";

const timeGlobals = [
  "setTimeout",
  "setInterval",
  "setImmediate",
  "clearTimeout",
  "clearInterval",
  "performance",
  "globalThis",
];

const coreGlobals = [
  ...timeGlobals,
  "Date",
  "process",
  "Buffer",
  "queueMicrotask",
  "crypto",
  "console",
  "fetch",
].map((name) => ({ name, message: "A core has no platform: take a port or an argument instead." }));

/** What the sources of a package may import, and what its cores may use. */
function limitsOf(name: string): OxlintOverride[] {
  const more = testingImports[name] ?? [];
  return [
    {
      files: [`packages/${name}/src/**/*.ts`],
      rules: { "no-restricted-imports": restrictedImports(name, { core: false }) },
    },
    {
      files: [`packages/${name}/src/testing/**/*.ts`],
      rules: { "no-restricted-imports": restrictedImports(name, { core: false, more }) },
    },
    {
      files: coreFolders.filter((folder) => folder.startsWith(`packages/${name}/`)),
      rules: {
        "no-restricted-imports": restrictedImports(name, { core: true }),
        "no-restricted-globals": ["error", ...coreGlobals],
        "no-restricted-properties": [
          "error",
          { object: "Math", property: "random", message: "Take a seeded generator instead." },
        ],
      },
    },
  ];
}

/** What a layer of the node may import, and that it takes time, randomness, disk and network from its platform. */
function limitsOfLayer(layer: string): OxlintOverride[] {
  const files = [`packages/node/src/${layer}/**/*.ts`];
  const place = { core: false, layer };
  const message = USE_PLATFORM;
  return [
    { files, rules: { "no-restricted-imports": restrictedImports("node", place) } },
    {
      files,
      excludeFiles: notSimulated.map((file) => `packages/node/src/${file}`),
      rules: {
        "no-restricted-imports": restrictedImports("node", { ...place, simulated: true }),
        "no-restricted-globals": ["error", ...timeGlobals.map((name) => ({ name, message }))],
        "no-restricted-properties": [
          "error",
          { object: "Date", property: "now", message },
          { object: "Math", property: "random", message },
          { object: "AbortSignal", property: "timeout", message },
        ],
      },
    },
  ];
}

export default defineConfig({
  options: { typeAware: true, reportUnusedDisableDirectives: "error" },
  plugins: ["typescript", "import", "oxc"],
  env: { node: true },
  categories: { correctness: "error" },
  rules,
  overrides: [
    { files: ["packages/*/src/**/*.ts"], rules: { "no-console": "error" } },
    {
      // The types are those of the newest Node 20. This rule reports functions that are missing in the oldest supported
      // release.
      files: ["packages/*/src/**/*.ts", "apps/swarm-node/src/**/*.ts"],
      jsPlugins: [{ name: "n", specifier: "eslint-plugin-n" }],
      rules: {
        // Node 20 has these, but calls them experimental.
        "n/no-unsupported-features/node-builtins": [
          "error",
          { ignores: ["fetch", "ReadableStream", "ReadableStreamDefaultController"] },
        ],
      },
    },
    ...Object.keys(allowedImports).flatMap(limitsOf),
    ...nodeLayers.flatMap(limitsOfLayer),
    // The last one may import all.
    ...nodeTop.slice(0, -1).map((layer): OxlintOverride => ({
      files: [`packages/node/src/${layer}`, `packages/node/src/${layer}/**/*.ts`],
      rules: { "no-restricted-imports": restrictedImports("node", { core: false, layer }) },
    })),
    {
      files: ["**/{test,benchmarks,examples}/**/*.ts", "scripts/**/*.ts"],
      rules: { "max-lines-per-function": "off", "typescript/no-non-null-assertion": "off" },
    },
    {
      // Test code, which runs only on the repository's release of Node.
      files: ["packages/local-swarm/src/testing/*.ts"],
      jsPlugins: [{ name: "n", specifier: "eslint-plugin-n" }],
      rules: {
        "n/no-unsupported-features/node-builtins": "off",
        "typescript/no-non-null-assertion": "off",
      },
    },
    // Tests sort to compare without regard to order.
    { files: ["**/test/**/*.ts"], rules: { "typescript/require-array-sort-compare": "off" } },
    {
      // These files have no types.
      files: ["**/*.{mjs,cjs}"],
      rules: {
        "typescript/no-floating-promises": "off",
        "typescript/no-misused-promises": "off",
        "typescript/no-unnecessary-condition": "off",
        "typescript/no-unsafe-argument": "off",
        "typescript/no-unsafe-assignment": "off",
        "typescript/no-unsafe-call": "off",
        "typescript/no-unsafe-member-access": "off",
        "typescript/no-unsafe-return": "off",
        "typescript/restrict-plus-operands": "off",
      },
    },
    { files: ["*.config.ts"], rules: { "import/no-default-export": "off" } },
    // Node releases that are too old for the rest must be able to read these files.
    { files: ["**/*.cjs"], rules: { "no-var": "off", "typescript/no-require-imports": "off" } },
  ],
});

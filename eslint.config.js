import node from "eslint-plugin-n";
import { defineConfig, globalIgnores } from "eslint/config";
import tseslint from "typescript-eslint";
import { catchRule } from "./scripts/catch-rule.ts";
import { fileHandleRule } from "./scripts/file-handle-rule.ts";
import {
  allowedImports,
  coreFolders,
  notSimulated,
  restrictedImports,
  testingImports,
  USE_PLATFORM,
} from "./scripts/import-rules.ts";
import { labPathImports } from "./scripts/lab-imports.ts";
import { layerRule } from "./scripts/layer-rule.ts";
import { nodeLayers } from "./scripts/layers.ts";
import { messageRule } from "./scripts/message-rule.ts";
import { volumeFieldRule } from "./scripts/volume-field-rule.ts";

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

/** Only files whose every export is public may be exported as a whole. */
const exportAll = {
  selector: "ExportAllDeclaration:not([source.value=/^\\.\\x2ftypes\\x2f/])",
  message: "Name what you export.",
};
const exportDefault = { selector: "ExportDefaultDeclaration", message: "Named exports only." };
const thenBoolean = {
  selector: "CallExpression[callee.property.name=/^(then|catch)$/] > Identifier[name='Boolean']",
  message: "This cannot be read aloud. Write a function whose name says what true means.",
};
const forbiddenSyntax = [exportAll, exportDefault, thenBoolean];

/** The node and the agent have one mechanism for periodic work. */
const periodicLoop = {
  selector:
    "WhileStatement[test.argument.property.name='aborted'] > BlockStatement > ExpressionStatement" +
    " > AwaitExpression > CallExpression[callee.name='sleep'][arguments.1.name=/_MS|Ms$/]",
  message: "Use runPeriodically of @waggle/swarm-state/internal.",
};

/** The rules that forbid these imports. `no-restricted-imports` does not look at `import()`. */
function forbid(setting, syntax = []) {
  const calls = setting[1].patterns.map(({ regex, message }) => ({
    selector: `ImportExpression[source.value=/${regex.replaceAll("/", "\\x2f")}/]`,
    message,
  }));
  return {
    "no-restricted-imports": setting,
    "no-restricted-syntax": ["error", ...forbiddenSyntax, ...calls, ...syntax],
  };
}

/** The rules for what the files of a package may import. */
function imports(name, place) {
  const syntax = ["node", "swarm-agent"].includes(name) ? [periodicLoop] : [];
  return forbid(restrictedImports(name, place), syntax);
}

/**
 * Forbids these files of the lab to import a package or an app by its path, except for `allowed`.
 */
function labImports(files, allowed) {
  const regex = `^(\\.\\./)+${allowed === undefined ? "" : `(?!${allowed})`}(packages|apps)/`;
  const message = "Import an entry point of the package: see scripts/lab-imports.ts.";
  return { files: [`lab/${files}`], rules: forbid(["error", { patterns: [{ regex, message }] }]) };
}

/** What the sources of a package may import, and what its cores may use. */
function limitsOf(name) {
  const more = testingImports[name] ?? [];
  const cores = coreFolders.filter((folder) => folder.startsWith(`packages/${name}/`));
  return [
    { files: [`packages/${name}/src/**/*.ts`], rules: imports(name, { core: false }) },
    {
      files: [`packages/${name}/src/testing/**/*.ts`],
      rules: imports(name, { core: false, more }),
    },
    ...cores.map((folder) => ({
      files: [folder],
      rules: {
        ...imports(name, { core: true }),
        "no-restricted-globals": ["error", ...coreGlobals],
        "no-restricted-properties": [
          "error",
          { object: "Math", property: "random", message: "Take a seeded generator instead." },
        ],
      },
    })),
  ];
}

/** These files of the node take time, randomness, disk and network from its platform. */
const simulated = {
  files: nodeLayers
    .flat()
    .map((layer) => `packages/node/src/${layer}${layer.endsWith(".ts") ? "" : "/**/*.ts"}`),
  ignores: notSimulated.map((file) => `packages/node/src/${file}`),
  rules: {
    ...imports("node", { core: false, simulated: true }),
    "no-restricted-globals": [
      "error",
      ...timeGlobals.map((name) => ({ name, message: USE_PLATFORM })),
    ],
    "no-restricted-properties": [
      "error",
      { object: "Date", property: "now", message: USE_PLATFORM },
      { object: "Math", property: "random", message: USE_PLATFORM },
      { object: "AbortSignal", property: "timeout", message: USE_PLATFORM },
    ],
  },
};

/**
 * The formatter wraps code, but not comments. Exempt are links, lint directives, and table rows,
 * whose columns are separated by bars or by several spaces.
 */
const commentWidth = {
  code: Number.MAX_SAFE_INTEGER,
  comments: 100,
  ignoreUrls: true,
  ignorePattern: String.raw`eslint-disable| \| |[^\s*/] {2,}\S`,
};

/** Takes the types of files from this project. */
function typesFrom(project) {
  return { parserOptions: { project, tsconfigRootDir: import.meta.dirname } };
}

export default defineConfig(
  globalIgnores(["**/{dist,bundle,coverage,.cache,.pack,.turbo}/"]),
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  tseslint.configs.strictTypeChecked,
  tseslint.configs.stylisticTypeChecked,
  {
    languageOptions: typesFrom("tsconfig.lint.json"),
    rules: {
      curly: ["error", "multi-line"],
      eqeqeq: "error",
      "max-len": ["error", commentWidth],
      "max-lines": ["error", { max: 600 }],
      "max-lines-per-function": ["error", { max: 85, skipComments: true }],
      "no-restricted-syntax": ["error", ...forbiddenSyntax],
      "@typescript-eslint/consistent-type-imports": "error",
      "@typescript-eslint/max-params": ["error", { max: 4 }],
      "@typescript-eslint/no-confusing-void-expression": ["error", { ignoreArrowShorthand: true }],
      // It reports the annotations that `isolatedDeclarations` requires.
      "@typescript-eslint/no-unnecessary-type-annotations": "off",
      // As the compiler does.
      "@typescript-eslint/no-unused-vars": [
        "error",
        { argsIgnorePattern: "^_", varsIgnorePattern: "^_" },
      ],
      "@typescript-eslint/require-array-sort-compare": "error",
      "@typescript-eslint/restrict-template-expressions": [
        "error",
        { allowNumber: true, allowBoolean: true },
      ],
      "@typescript-eslint/switch-exhaustiveness-check": [
        "error",
        { considerDefaultExhaustiveForUnions: true },
      ],
    },
  },
  {
    files: ["apps/dashboard/**/*.{ts,tsx}"],
    languageOptions: typesFrom("apps/dashboard/tsconfig.json"),
  },
  {
    files: ["packages/swarm-state/src/helpers/globals.d.ts"],
    languageOptions: typesFrom("packages/swarm-state/tsconfig.json"),
  },
  {
    // This rule is among the slowest. `erasableSyntaxOnly` forbids enums, and only the scripts use
    // libraries that have some.
    ignores: ["scripts/**"],
    rules: { "@typescript-eslint/no-unsafe-enum-assignment": "off" },
  },
  { files: ["packages/*/src/**/*.ts"], rules: { "no-console": "error" } },
  {
    // The types are those of the newest Node 26. This rule reports functions that are missing in
    // the oldest supported release.
    files: ["packages/*/src/**/*.ts", "apps/swarm-node/src/**/*.ts"],
    // Test code, which runs only on the repository's release of Node.
    ignores: ["packages/local-swarm/src/testing/*.ts"],
    plugins: { n: node },
    rules: { "n/no-unsupported-features/node-builtins": "error" },
  },
  {
    // Copies of volumes use three experimental modules, and check for the newest one first. See
    // docs/decisions/0137-copies-follow-events.md.
    files: ["packages/swarm-agent/src/{docker/copies/{database,records},system/libc}.ts"],
    rules: {
      "n/no-unsupported-features/node-builtins": [
        "error",
        { allowExperimental: true, version: ">=26.9" },
      ],
    },
  },
  Object.keys(allowedImports).flatMap(limitsOf),
  simulated,
  labImports("**/*.{ts,mjs}"),
  Object.entries(labPathImports).map(([file, allowed]) => labImports(file, allowed)),
  {
    plugins: {
      waggle: {
        rules: {
          layers: layerRule,
          codes: messageRule,
          catches: catchRule,
          "file-handles": fileHandleRule,
          "volume-fields": volumeFieldRule,
        },
      },
    },
    rules: { "waggle/layers": "error" },
  },
  {
    files: ["{packages,apps}/*/src/**/*.{ts,tsx}"],
    // The first file translates the texts of stored data, and the others those of Docker.
    ignores: [
      "packages/swarm-state/src/migrations/status-reasons.ts",
      "packages/client/src/docker-reasons.ts",
      "packages/swarm-agent/src/docker/engine/errors.ts",
    ],
    rules: { "waggle/codes": "error" },
  },
  {
    files: ["{packages,apps}/*/src/**/*.{ts,tsx}"],
    ignores: ["packages/swarm-state/src/swarm/objects/volume{,-block,-operation}.ts"],
    rules: { "waggle/volume-fields": "error" },
  },
  {
    files: ["{packages,apps}/*/src/**/*.ts", "{scripts,lab}/**/*.ts"],
    rules: { "waggle/file-handles": "error" },
  },
  {
    // This code changes users' data, so it must not take an error of the disk for a missing file.
    files: ["packages/swarm-agent/src/docker/{copies,volumes}/**/*.ts"],
    rules: { "waggle/catches": "error" },
  },
  {
    files: ["**/{test,benchmarks,examples}/**/*.ts", "{scripts,lab}/**/*.ts"],
    rules: { "max-lines-per-function": "off", "@typescript-eslint/no-non-null-assertion": "off" },
  },
  {
    files: ["packages/local-swarm/src/testing/*.ts"],
    rules: { "@typescript-eslint/no-non-null-assertion": "off" },
  },
  {
    files: ["**/test/**/*.ts"],
    rules: {
      // Tests pass wrong arguments on purpose, `as never`.
      "@typescript-eslint/no-unsafe-never": "off",
      // Tests sort to compare without regard to order.
      "@typescript-eslint/require-array-sort-compare": "off",
    },
  },
  { files: ["*.config.{js,ts}"], rules: { "no-restricted-syntax": "off" } },
  // These files have no types.
  { files: ["**/*.{js,mjs,cjs}"], extends: [tseslint.configs.disableTypeChecked] },
  // Node releases that are too old for the rest must be able to read these files.
  {
    files: ["**/*.cjs"],
    rules: { "no-var": "off", "@typescript-eslint/no-require-imports": "off" },
  },
);

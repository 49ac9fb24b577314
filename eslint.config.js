import { existsSync, globSync } from "node:fs";
import { join } from "node:path";
import { defineConfig, globalIgnores } from "eslint/config";
import node from "eslint-plugin-n";
import tseslint from "typescript-eslint";
import {
  allowedImports,
  coreFolders,
  restrictedImports,
  testingImports,
} from "./scripts/import-rules.ts";

const coreFoldersOf = (name) => coreFolders.filter((room) => room.startsWith(`packages/${name}/`));

const coreGlobals = [
  "Date",
  "process",
  "Buffer",
  "setTimeout",
  "setInterval",
  "setImmediate",
  "clearTimeout",
  "clearInterval",
  "queueMicrotask",
  "performance",
  "crypto",
  "console",
  "fetch",
  "globalThis",
].map((name) => ({ name, message: "A core has no platform: take a port or an argument instead." }));

/**
 * Names the projects of a folder. The project service would load those of all packages to find that of a test. The
 * tests' project is first, because it imports most sources, so that their types are computed once.
 */
function typesOf(folder) {
  const root = import.meta.dirname;
  const project = ["tsconfig.test.json", "tsconfig.json", "tsconfig.core.json"]
    .map((name) => join(root, folder, name))
    .filter((path) => existsSync(path));
  return { parserOptions: { project, tsconfigRootDir: root } };
}

export default defineConfig(
  globalIgnores([
    "**/dist/**",
    "**/bundle/**",
    "**/.cache/**",
    "**/coverage/**",
    "**/.pack/**",
    "**/.turbo/**",
  ]),
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  tseslint.configs.strictTypeChecked,
  tseslint.configs.stylisticTypeChecked,
  {
    languageOptions: typesOf("scripts"),
    rules: {
      "@typescript-eslint/consistent-type-imports": "error",
      "@typescript-eslint/switch-exhaustiveness-check": [
        "error",
        { considerDefaultExhaustiveForUnions: true },
      ],
      "@typescript-eslint/restrict-template-expressions": [
        "error",
        { allowNumber: true, allowBoolean: true },
      ],
      "@typescript-eslint/no-confusing-void-expression": ["error", { ignoreArrowShorthand: true }],
      "@typescript-eslint/max-params": ["error", { max: 4 }],
      "no-restricted-syntax": [
        "error",
        { selector: "ExportDefaultDeclaration", message: "Named exports only." },
        { selector: "ExportAllDeclaration", message: "Name what you export." },
      ],
      "max-lines": ["error", { max: 600 }],
      "max-lines-per-function": ["error", { max: 70, skipComments: true }],
      eqeqeq: "error",
    },
  },
  globSync("{packages,apps}/*", { cwd: import.meta.dirname }).map((folder) => ({
    files: [`${folder}/**/*.{ts,tsx}`],
    languageOptions: typesOf(folder),
  })),
  { files: ["packages/*/src/**/*.ts"], rules: { "no-console": "error" } },
  {
    // The types are those of the newest Node 20. This rule reports functions that are missing in the oldest supported
    // release.
    files: ["{packages,apps}/*/src/**/*.ts"],
    ignores: ["apps/dashboard/**"],
    plugins: { n: node },
    rules: { "n/no-unsupported-features/node-builtins": "error" },
  },
  ...Object.keys(allowedImports).flatMap((name) => [
    {
      files: [`packages/${name}/src/**/*.ts`],
      rules: {
        "@typescript-eslint/no-restricted-imports": restrictedImports(name, { core: false }),
      },
    },
    {
      files: [`packages/${name}/src/testing/**/*.ts`],
      rules: {
        "@typescript-eslint/no-restricted-imports": restrictedImports(name, {
          core: false,
          more: testingImports[name] ?? [],
        }),
      },
    },
    ...(coreFoldersOf(name).length === 0
      ? []
      : [
          {
            files: coreFoldersOf(name),
            rules: {
              "@typescript-eslint/no-restricted-imports": restrictedImports(name, { core: true }),
              "no-restricted-globals": ["error", ...coreGlobals],
              "no-restricted-properties": [
                "error",
                { object: "Math", property: "random", message: "Take a seeded generator instead." },
              ],
            },
          },
        ]),
  ]),
  {
    files: ["**/test/**/*.ts", "**/benchmarks/**/*.ts", "**/examples/**/*.ts", "scripts/**/*.ts"],
    rules: {
      "max-lines-per-function": "off",
      "@typescript-eslint/no-non-null-assertion": "off",
      "no-console": "off",
    },
  },
  {
    files: ["*.config.ts", "*.config.js", "*.mjs"],
    rules: { "no-restricted-syntax": "off" },
  },
  {
    files: ["**/*.js", "**/*.mjs", "**/*.cjs"],
    extends: [tseslint.configs.disableTypeChecked],
  },
  // Node releases that are too old for the rest must be able to read these files.
  {
    files: ["**/*.cjs"],
    rules: {
      "no-var": "off",
      "@typescript-eslint/no-require-imports": "off",
      "prefer-template": "off",
    },
  },
);

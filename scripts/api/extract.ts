import {
  CompilerState,
  Extractor,
  ExtractorConfig,
  ExtractorLogLevel,
  type ExtractorMessage,
} from "@microsoft/api-extractor";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { EntryPoint } from "./entry-points.ts";

const SILENT = { default: { logLevel: ExtractorLogLevel.None } };
const PROBLEMS = [ExtractorLogLevel.Error, ExtractorLogLevel.Warning];
const REPORT = "report";

/** Users compile against the built declarations, not against the sources. */
const compiler = {
  overrideTsconfig: {
    extends: "../../tsconfig.base.json",
    compilerOptions: { customConditions: [], composite: false, skipLibCheck: true, noEmit: true },
    files: [],
  },
};

/**
 * Returns the exports of each entry point by specifier, as TypeScript declarations from API
 * Extractor.
 */
export function extractDeclarations(
  entryPoints: readonly EntryPoint[],
  root: string,
): Map<string, string> {
  const folder = join(root, "node_modules", ".cache", "api");
  mkdirSync(folder, { recursive: true });
  const configs = entryPoints.map((entryPoint) => configOf(entryPoint, folder));
  const [first] = configs;
  if (first === undefined) return new Map();
  // One program for all entry points, because creating it takes most of the time.
  const compilerState = CompilerState.create(first, {
    additionalEntryPoints: entryPoints.map(({ declarations }) => declarations),
  });
  return new Map(
    configs.map((config, index) => {
      const { specifier } = entryPoints[index]!;
      const problems: string[] = [];
      const messageCallback = (message: ExtractorMessage): void => {
        if (PROBLEMS.includes(message.logLevel)) {
          problems.push(message.formatMessageWithLocation(root));
        }
        message.handled = true;
      };
      Extractor.invoke(config, { compilerState, messageCallback, localBuild: true });
      if (problems.length > 0) {
        throw new Error(`${specifier} cannot be reported:\n${problems.join("\n")}`);
      }
      const report = readFileSync(join(folder, `${REPORT}.api.md`), "utf8");
      return [specifier, report.slice(report.indexOf("```ts") + 5, report.lastIndexOf("```"))];
    }),
  );
}

function configOf({ packageFolder, declarations }: EntryPoint, folder: string): ExtractorConfig {
  return ExtractorConfig.prepare({
    configObject: {
      projectFolder: packageFolder,
      mainEntryPointFilePath: declarations,
      newlineKind: "lf",
      compiler,
      apiReport: {
        enabled: true,
        reportFileName: REPORT,
        reportFolder: folder,
        reportTempFolder: folder,
        includeForgottenExports: true,
      },
      docModel: { enabled: false },
      dtsRollup: { enabled: false },
      tsdocMetadata: { enabled: false },
      messages: {
        extractorMessageReporting: SILENT,
        tsdocMessageReporting: SILENT,
      },
    },
    configObjectFullPath: undefined,
    packageJsonFullPath: join(packageFolder, "package.json"),
  });
}

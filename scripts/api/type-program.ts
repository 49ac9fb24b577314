import { resolve } from "node:path";
import ts from "typescript";

/** The types of modules that are passed as text. */
export interface TypeProgram {
  readonly checker: ts.TypeChecker;
  /** Returns the export of a module with this name. */
  readonly symbolOf: (specifier: string, name: string) => ts.Symbol | undefined;
}

const root = resolve(import.meta.dirname, "..", "..");
const libraries = new Map<string, ts.SourceFile | undefined>();

const options: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2024,
  lib: ["lib.es2024.d.ts", "lib.esnext.disposable.d.ts", "lib.esnext.iterator.d.ts"],
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  types: ["node"],
  strict: true,
  exactOptionalPropertyTypes: true,
  skipLibCheck: true,
  noEmit: true,
};

/**
 * `modules` contains declarations by specifier. They can import each other and the modules of Node.
 */
export function createTypeProgram(modules: ReadonlyMap<string, string>): TypeProgram {
  const fileOf = (specifier: string): string => `${root}/${specifier}.d.ts`;
  const files = new Map([...modules].map(([specifier, code]) => [fileOf(specifier), code]));
  const host = ts.createCompilerHost(options);
  const readLibrary = host.getSourceFile.bind(host);
  const program = ts.createProgram([...files.keys()], options, {
    ...host,
    getCurrentDirectory: () => root,
    fileExists: (file) => files.has(file) || host.fileExists(file),
    readFile: (file) => files.get(file) ?? host.readFile(file),
    getSourceFile(file, version) {
      const code = files.get(file);
      if (code !== undefined) return ts.createSourceFile(file, code, version);
      if (!libraries.has(file)) libraries.set(file, readLibrary(file, version));
      return libraries.get(file);
    },
    resolveModuleNameLiterals: (literals, importer) =>
      literals.map(({ text }) =>
        modules.has(text)
          ? { resolvedModule: { resolvedFileName: fileOf(text), extension: ts.Extension.Dts } }
          : ts.resolveModuleName(text, importer, options, host),
      ),
  });
  const checker = program.getTypeChecker();
  return {
    checker,
    symbolOf(specifier, name) {
      const file = program.getSourceFile(fileOf(specifier));
      const module = file && checker.getSymbolAtLocation(file);
      const symbol = module && checker.tryGetMemberInModuleExports(name, module);
      const isAlias = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0;
      return isAlias ? checker.getAliasedSymbol(symbol) : symbol;
    },
  };
}

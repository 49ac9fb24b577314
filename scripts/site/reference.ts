import { type Application, Converter, type Reflection, ReflectionKind } from "typedoc";
import { type EntryPoint, findEntryPoints, packageOf } from "../api/entry-points.ts";
import { findDependents } from "../release/dependents.ts";
import { readPublishedPackages } from "../release/manifests.ts";

/** Gives the site one module for each public entry point, named as in an import. */
export function addReference(app: Application, root: string): void {
  const manifests = readPublishedPackages(root).map(({ manifest }) => manifest);
  const dependents = ({ specifier }: EntryPoint): number =>
    findDependents(packageOf(specifier), manifests).size;
  // The first module that exports a type gets its page, so a package comes before those that use
  // it.
  const entryPoints = findEntryPoints(root).toSorted((a, b) => dependents(b) - dependents(a));
  const specifiers = new Map(entryPoints.map(({ source, specifier }) => [source, specifier]));
  app.options.setValue("entryPoints", [...specifiers.keys()]);

  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, module) => {
    if (!module.kindOf(ReflectionKind.Module)) return;
    const file = context.getSymbolFromReflection(module)?.valueDeclaration?.getSourceFile();
    module.name = specifiers.get(file?.fileName ?? "") ?? module.name;
  });
  app.converter.on(Converter.EVENT_END, ({ project }) => {
    for (const reflection of Object.values(project.reflections)) linkWithinPackage(reflection);
  });
}

/**
 * A comment may link to an export of another entry point of its package. TypeDoc finds only those
 * that the file imports.
 */
function linkWithinPackage(reflection: Reflection): void {
  for (const part of reflection.comment?.summary ?? []) {
    if (part.kind !== "inline-tag" || part.target !== undefined) continue;
    const owner = packageOf(reflection.getFullName("/"));
    const [target] = (reflection.project.children ?? [])
      .filter(({ name }) => packageOf(name) === owner)
      .flatMap((module) => module.getChildByName(part.text) ?? []);
    if (target !== undefined) part.target = target;
  }
}

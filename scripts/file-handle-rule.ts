import type { Rule } from "eslint";
import type ts from "typescript";

/** The types of `node:fs` that must be closed. */
const HANDLE_TYPES = new Set(["FileHandle", "Dir"]);

const MESSAGES = {
  unbound:
    "A FileHandle that is left open ends the process. Bind this with `await using`, pass it to `use` of an AsyncDisposableStack, or return it.",
  generator:
    "A generator does not close its FileHandle if its reader stops without `return`. Open it in a function that calls moveFilesTo.",
};

interface TypeServices {
  readonly program: ts.Program;
  readonly esTreeNodeToTSNodeMap: { get(node: object): ts.Expression };
}

/**
 * A lint rule: the result of a call that opens a `FileHandle` or `Dir` gets an owner at once. Such
 * a call returns a promise of a handle, or of a list or an object with handles. If a function
 * returns the result, the rule checks its callers.
 */
export const fileHandleRule: Rule.RuleModule = {
  meta: { messages: MESSAGES },
  create(context) {
    const { program, esTreeNodeToTSNodeMap } = context.sourceCode.parserServices as TypeServices;
    const checker = program.getTypeChecker();

    /** Replaces a union by its members, and a list by its items. */
    function flatten(type: ts.Type, depth = 3): readonly ts.Type[] {
      if (type.isUnion()) return type.types.flatMap((member) => flatten(member, depth));
      const item = depth > 0 ? type.getNumberIndexType() : undefined;
      return item === undefined ? [type] : flatten(item, depth - 1);
    }

    function hasHandle(type: ts.Type): boolean {
      const values = flatten(type);
      const fields = values
        .flatMap((value) => value.getProperties())
        .flatMap((field) => flatten(checker.getTypeOfSymbol(field)));
      return [...values, ...fields].some(isHandle);
    }

    return {
      CallExpression(node) {
        const type = checker.getTypeAtLocation(esTreeNodeToTSNodeMap.get(node));
        const results = flatten(type)
          .filter((each) => each.getSymbol()?.name === "Promise")
          .flatMap((promise) => checker.getAwaitedType(promise) ?? []);
        const isOpening =
          results.some(hasHandle) || (isHandle(type) && calleeName(node) === "opendirSync");
        // In a chain, the last call is checked.
        if (!isOpening || methodCalledOn(node) === "catch") return;
        if (!hasOwner(node)) context.report({ node, messageId: "unbound" });
        else if (isInGenerator(node) && results.some(isFileHandle)) {
          context.report({ node, messageId: "generator" });
        }
      },
    };
  },
};

function isHandle(type: ts.Type): boolean {
  const symbol = type.getSymbol();
  if (symbol === undefined || !HANDLE_TYPES.has(symbol.name)) return false;
  return symbol.declarations?.[0]?.getSourceFile().fileName.includes("/@types/node/") === true;
}

function isFileHandle(type: ts.Type): boolean {
  return type.getNonNullableType().getSymbol()?.name === "FileHandle";
}

/** Whether the value goes directly to `using`, to a disposable stack, or to the caller. */
function hasOwner(node: Rule.Node): boolean {
  const { parent } = node;
  switch (parent?.type) {
    case "AwaitExpression":
    case "ChainExpression":
      return hasOwner(parent);
    case "ConditionalExpression":
      return parent.test !== node && hasOwner(parent);
    case "LogicalExpression":
      return (parent.right === node || parent.operator !== "&&") && hasOwner(parent);
    case "VariableDeclarator":
      return parent.parent.type === "VariableDeclaration" && parent.parent.kind.endsWith("using");
    case "CallExpression":
      return calleeName(parent) === "use";
    case "ReturnStatement":
    case "ArrowFunctionExpression":
      return true;
    default:
      return false;
  }
}

function calleeName({ callee }: Rule.Node & { type: "CallExpression" }): string | undefined {
  const named = callee.type === "MemberExpression" ? callee.property : callee;
  return named.type === "Identifier" ? named.name : undefined;
}

function methodCalledOn({ parent }: Rule.Node): string | undefined {
  const call = parent?.type === "MemberExpression" ? parent.parent : undefined;
  return call?.type === "CallExpression" ? calleeName(call) : undefined;
}

function isInGenerator({ parent }: Rule.Node): boolean {
  if (!parent) return false;
  return "generator" in parent ? parent.generator === true : isInGenerator(parent);
}

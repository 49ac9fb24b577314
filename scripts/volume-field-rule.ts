import type { Rule } from "eslint";
import type ts from "typescript";

/** The stored fields that encode a union, and the interfaces that declare them. */
const ENCODED_FIELDS = new Map([
  ["source", "VolumeMove"],
  ["failover", "VolumeMove"],
  ["restore", "VolumeMove"],
  ["origin", "VolumeMove"],
  ["partialImportId", "Volume"],
  ["newerNodeId", "Volume"],
]);

const ADVICE =
  "This field encodes a union. Use operationOf, dataSourceOf or createMove, or blockOf or withBlock.";

interface TypeServices {
  readonly program: ts.Program;
  readonly esTreeNodeToTSNodeMap: { get(node: object): ts.Expression };
}

/** A lint rule: code neither reads nor writes the raw fields of a volume's operation or block. */
export const volumeFieldRule: Rule.RuleModule = {
  create(context) {
    const { program, esTreeNodeToTSNodeMap } = context.sourceCode.parserServices as TypeServices;
    const checker = program.getTypeChecker();

    function check(owner: { readonly type: string }, key: Rule.Node): void {
      const name = key.type === "Identifier" ? key.name : key.type === "Literal" && key.value;
      if (typeof name !== "string" || !ENCODED_FIELDS.has(name)) return;
      const node = esTreeNodeToTSNodeMap.get(owner);
      const expected =
        owner.type === "ObjectExpression" ? checker.getContextualType(node) : undefined;
      const type = checker.getNonNullableType(expected ?? checker.getTypeAtLocation(node));
      const isEncoded = (type.isUnion() ? type.types : [type])
        .flatMap((each) => each.getProperty(name)?.declarations ?? [])
        .some(({ parent }) => nameOf(parent) === ENCODED_FIELDS.get(name));
      if (isEncoded) context.report({ node: key, message: ADVICE });
    }

    return {
      MemberExpression: ({ object, property }) => check(object, property as Rule.Node),
      Property: ({ parent, key }) => check(parent, key as Rule.Node),
    };
  },
};

function nameOf(declaration: ts.Node): string | undefined {
  return (declaration as Partial<ts.InterfaceDeclaration>).name?.text;
}

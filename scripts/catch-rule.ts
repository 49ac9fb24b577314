import type { Rule } from "eslint";

/** These functions return false after any error. */
const LENIENT_CHECKS = new Set(["existsSync", "isAccessible"]);

/** The position of the handler of errors among the arguments of a promise's method. */
const HANDLER_POSITIONS = new Map([
  ["catch", 0],
  ["then", 1],
]);

const ADVICE =
  "This discards every error. Name the expected codes, as with ignoreMissing, ignoreCodes or pathExists, or use logFailure.";

/**
 * A lint rule: a handler of errors reads its error. It does not follow a handler that is passed by
 * name.
 */
export const catchRule: Rule.RuleModule = {
  create(context) {
    function checkHandler(node: Parameters<typeof context.sourceCode.getScope>[0]): void {
      const variables = context.sourceCode.getDeclaredVariables(node);
      const readsError = variables.some(({ references }) => references.some((use) => use.isRead()));
      if (!readsError) context.report({ node, message: ADVICE });
    }
    return {
      CatchClause: checkHandler,
      CallExpression(node) {
        const { callee } = node;
        const named = callee.type === "MemberExpression" ? callee.property : callee;
        if (named.type !== "Identifier") return;
        if (LENIENT_CHECKS.has(named.name)) context.report({ node, message: ADVICE });
        const handler = node.arguments[HANDLER_POSITIONS.get(named.name) ?? -1];
        if (handler?.type.endsWith("FunctionExpression") === true) checkHandler(handler);
      },
    };
  },
};

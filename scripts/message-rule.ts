import type { Rule } from "eslint";

type Node = Rule.Node | Extract<Rule.Node, { type: "CallExpression" }>["arguments"][number];

/** The variables and fields that hold a message in this repository. */
const MESSAGE_NAMES = new Set(["message", "Message", "error", "Error", "Err"]);

/** The functions that return the message of an error. */
const MESSAGE_FUNCTIONS = new Set(["messageOf", "textOf"]);

const METHODS_OF_TEXTS = new Set(["includes", "startsWith", "endsWith", "match", "search"]);
const METHODS_OF_PATTERNS = new Set(["test", "exec"]);

const ADVICE =
  "Decide by a code or a reason, because a message may be reworded. See docs/decisions/0078-codes-not-sentences.md.";

/** The name of a variable, or of the last field in `a.b.c`. */
function nameOf(node: Node | { readonly type: "Super" | "PrivateIdentifier" }): string {
  if (node.type === "Identifier") return node.name;
  if (node.type === "ChainExpression") return nameOf(node.expression);
  return node.type === "MemberExpression" ? nameOf(node.property) : "";
}

function isMessage(node: Node | { readonly type: "Super" | "PrivateIdentifier" }): boolean {
  if (node.type !== "CallExpression") return MESSAGE_NAMES.has(nameOf(node));
  const name = nameOf(node.callee);
  return MESSAGE_FUNCTIONS.has(name) || (name === "String" && node.arguments.some(isMessage));
}

/** Codes have no spaces. */
function isSentence(node: Node | { readonly type: "PrivateIdentifier" }): boolean {
  if (node.type === "TemplateLiteral") {
    return node.quasis.some(({ value }) => value.raw.includes(" "));
  }
  return node.type === "Literal" && typeof node.value === "string" && node.value.includes(" ");
}

/**
 * A lint rule: code does not search in a message, and does not compare one with a sentence. It
 * knows messages by their names.
 */
export const messageRule: Rule.RuleModule = {
  create(context) {
    return {
      CallExpression(node) {
        if (node.callee.type !== "MemberExpression") return;
        const method = nameOf(node.callee);
        const searchesMessage = METHODS_OF_TEXTS.has(method) && isMessage(node.callee.object);
        const matchesMessage = METHODS_OF_PATTERNS.has(method) && node.arguments.some(isMessage);
        if (searchesMessage || matchesMessage) context.report({ node, message: ADVICE });
      },
      BinaryExpression(node) {
        const isComparison = node.operator === "===" || node.operator === "!==";
        if (isComparison && isMessage(node.left) && isSentence(node.right)) {
          context.report({ node, message: ADVICE });
        }
      },
    };
  },
};

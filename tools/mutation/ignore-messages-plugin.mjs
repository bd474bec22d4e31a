/**
 * Stryker plugin that excludes human-readable messages from mutation, because their wording does
 * not affect the protocol. Conditions and error codes (strings without spaces) are still mutated.
 */
const why = "a text for people";

/** Whether a node is a message string in an error constructor call or a `message` property. */
function isText(path) {
  const { node } = path;
  const isTemplate = node.type === "TemplateLiteral";
  if (!isTemplate && !(node.type === "StringLiteral" && node.value.includes(" "))) return false;
  const part = path.findParent(
    (parent) => parent.isNewExpression() || parent.isObjectProperty() || parent.isStatement(),
  );
  if (part?.isObjectProperty()) return part.node.key.name === "message";
  return Boolean(part?.isNewExpression() && (part.node.callee.name ?? "").endsWith("Error"));
}

/** Stryker discovers plugins through this export. */
export const strykerPlugins = [
  {
    kind: "Ignore",
    name: "texts",
    value: { shouldIgnore: (path) => (isText(path) ? why : undefined) },
  },
];

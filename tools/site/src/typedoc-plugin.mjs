/** A TypeDoc plugin that corrects the model before it is rendered. */
import { createRequire } from "node:module";

// TypeDoc is installed on demand, outside the workspace.
const { Comment, Converter, makeRecursiveVisitor, ReflectionKind } = createRequire(process.argv[1])(
  "typedoc",
);

const UNEXPORTED_NOTE =
  "These types appear in public signatures, but are not meant to be imported.";

/** @param {import("typedoc").Application} app */
export function load(app) {
  const correct = ({ project }) => {
    removeUnreachable(project, app.options.getValue("internalModule"));
    const classes = project.getReflectionsByKind(ReflectionKind.Class);
    for (const reflection of Object.values(project.reflections)) {
      for (const tag of reflection.comment?.getTags("@throws") ?? []) linkErrors(tag, classes);
      // A member that is inherited from a built-in class has no source in the repository.
      if (reflection.sources?.[0].fullFileName.includes("/node_modules/"))
        delete reflection.sources;
    }
  };
  // The low priority runs this after TypeDoc has removed private and internal members.
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, correct, -1_000);
}

/**
 * Removes the unexported types that no public signature leads to, by mark and sweep.
 * `typedoc-plugin-missing-exports` also adds the types of private fields, which are hundreds.
 */
function removeUnreachable(project, moduleName) {
  const reachable = new Set([project]);
  const marker = makeRecursiveVisitor({
    reference: ({ reflection }) => reflection && reachable.add(reflection),
    reflection: ({ declaration }) => reachable.add(declaration),
  });
  const unexported = [];
  for (const reflection of reachable) {
    const { type, extendedTypes = [] } = reflection;
    for (const each of [type, reflection.default, ...extendedTypes]) each?.visit(marker);
    if (reflection.name === moduleName) unexported.push(reflection);
    else reflection.traverse((child) => void reachable.add(child));
  }
  for (const module of unexported) {
    module.comment = new Comment([{ kind: "text", text: UNEXPORTED_NOTE }]);
    const unreachable = module.children?.filter((child) => !reachable.has(child)) ?? [];
    for (const child of unreachable) project.removeReflection(child);
    if (!module.children?.length) project.removeReflection(module);
  }
}

/** Turns the `{A | B}` of a `@throws` tag, which TypeDoc prints as it is, into links. */
function linkErrors(tag, classes) {
  const names = tag.typeAnnotation?.match(/\w+/g) ?? [];
  delete tag.typeAnnotation;
  const parts = names.flatMap((name, index) => {
    const target = classes.find((each) => each.name === name);
    return [
      target === undefined
        ? { kind: "code", text: `\`${name}\`` }
        : { kind: "inline-tag", tag: "@linkcode", text: name, target },
      { kind: "text", text: index < names.length - 1 ? " or " : " " },
    ];
  });
  tag.content.unshift(...parts);
}

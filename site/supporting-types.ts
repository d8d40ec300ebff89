import { Comment, CommentTag, makeRecursiveVisitor, ReflectionKind } from "typedoc";
import type { DeclarationReflection, ProjectReflection, Reflection } from "typedoc";

export const SUPPORTING = "Supporting types";
export const TYPE_KINDS = ReflectionKind.Interface | ReflectionKind.TypeAlias;

/** Two steps lead from a backtest's result to its figures. More would document the whole engine. */
const STEPS_MAX = 2;

/** Keeps the unexported types that lie near an export, in a group of their own, and removes the rest. */
export function keepSupportingTypes(project: ProjectReflection, exported: readonly DeclarationReflection[]): void {
  const reached = new Set<Reflection>(exported);
  for (let step = 0; step < STEPS_MAX; step++) {
    const named = [...reached].flatMap(typesNamedBy);
    for (const type of named) reached.add(type);
  }

  const added = project.children?.filter((child) => !exported.includes(child)) ?? [];
  for (const child of added) {
    if (reached.has(child)) {
      child.comment ??= new Comment();
      child.comment.blockTags.push(new CommentTag("@group", [{ kind: "text", text: SUPPORTING }]));
    } else project.removeReflection(child);
  }
}

function typesNamedBy(declaration: Reflection): Reflection[] {
  const named: Reflection[] = [];
  const visitor = makeRecursiveVisitor({
    reference({ reflection }) {
      if (reflection?.kindOf(TYPE_KINDS)) named.push(reflection);
    },
    reflection: (type) => visit(type.declaration),
  });
  function visit(part: Reflection): void {
    if (part.isDeclaration() || part.isSignature() || part.isParameter()) part.type?.visit(visitor);
    part.traverse(visit);
  }
  visit(declaration);
  return named;
}

import type { Scope } from "../model/scope.ts";

/** A scope as people name it. */
export function scopeText({ kind, name }: Pick<Scope, "kind" | "name">): string {
  return kind === "portfolio" || kind === "swarm" ? name : `${kind} ${name}`;
}

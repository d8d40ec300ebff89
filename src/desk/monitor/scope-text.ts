import type { Scope } from "../model/scope.ts";

/** A scope by the name that commands and files have for it. */
export function scopeText({ kind, name }: Pick<Scope, "kind" | "name">): string {
  return kind === "portfolio" || kind === "swarm" ? name : `${kind} ${name}`;
}

/** A scope as people name it, with a member in place of its agent. */
export function scopeTitle({ kind, name, title = name }: Pick<Scope, "kind" | "name" | "title">): string {
  return scopeText({ kind, name: title });
}

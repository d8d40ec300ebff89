import type { Connector } from "./connector.ts";

/** Replaces some of a connector's methods. Callers ask which optional ones it has, so the rest pass through as they are. */
export function withMethods(connector: Connector, replaced: Partial<Connector>): Connector {
  // Each method is bound once, since every order asks for one.
  const bound = new Map<unknown, unknown>();
  return new Proxy(connector, {
    get: (_connector, name) => {
      const owner = name in replaced ? replaced : connector;
      const member: unknown = owner[name as keyof Connector];
      if (typeof member !== "function") return member;
      if (!bound.has(member)) bound.set(member, member.bind(owner));
      return bound.get(member);
    },
  });
}

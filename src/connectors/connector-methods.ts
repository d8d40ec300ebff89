import type { Connector } from "./connector.ts";

/** Replaces some of a connector's methods. Callers ask which optional ones it has, so the rest pass through as they are. */
export function withMethods(connector: Connector, replaced: Partial<Connector>): Connector {
  return new Proxy(connector, {
    get: (_connector, name) => {
      const owner = name in replaced ? replaced : connector;
      const member: unknown = Reflect.get(owner, name);
      return typeof member === "function" ? (member.bind(owner) as unknown) : member;
    },
  });
}

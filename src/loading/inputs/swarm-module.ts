// A loaded swarm has the shape of one agent's module, so that it goes wherever a backtest's agent goes.
import type { AgentFactory } from "../../agents/port.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { UserError } from "../../core/errors.ts";
import type { Services } from "../../kernel/outside.ts";
import type { Swarm } from "./swarm-file.ts";

interface MemberModule {
  readonly create: AgentFactory;
  readonly services: Services;
}

export interface LoadedSwarm {
  readonly swarm: Swarm;
  /** By member. An AI trader has none. */
  readonly modules: ReadonlyMap<string, MemberModule>;
}

export function swarmModuleOf(loaded: LoadedSwarm): MemberModule {
  const create = (): never => {
    throw new UserError(`${loaded.swarm.name} is a swarm, and cannot run as one agent: take one of its members`);
  };
  // Only a desk asks the service of a strategy in Python.
  const services = [...loaded.modules].flatMap(([member, own]) =>
    Object.entries(own.services)
      .filter(([name]) => name !== remoteOf(own.create)?.service)
      .map(([name, service]) => [serviceOfMember(member, name), service] as const),
  );
  return { create: Object.assign(create, { swarm: loaded }), services: Object.fromEntries(services) };
}

export function swarmOf(create: AgentFactory<never>): LoadedSwarm | undefined {
  return (create as { readonly swarm?: LoadedSwarm }).swarm;
}

/** Members may have services of the same name. */
export function serviceOfMember(member: string, service: string): string {
  return `${member}/${service}`;
}

/** Names the member in an error that is the user's to mend. */
export function ofMember(member: string, error: unknown): unknown {
  if (error instanceof UserError && !error.message.startsWith(`${member} `))
    error.message = `the member ${member}: ${error.message}`;
  return error;
}

// Which strategies have advisers, and what a command says about them. It is light, because every backtest loads it.
import type { LoadedAdviser } from "../../agents/advice/adviser.ts";
import type { LoadedService } from "../../agents/advice/own-service.ts";
import type { Outcome } from "../../agents/advice/question.ts";
import type { AgentFactory } from "../../agents/port.ts";
import { barSettingsOf } from "../../agents/strategy/declared-agent.ts";
import { UserError } from "../../core/errors.ts";
import { swarmOf } from "../../loading/inputs/swarm-module.ts";
import { advisersIn } from "../../agents/strategy/bar-settings.ts";

export interface NamedAdviser {
  /** Undefined outside a swarm. */
  readonly member: string | undefined;
  readonly adviser: LoadedAdviser;
}

export function advisersOf(agent: AgentFactory<never>): NamedAdviser[] {
  const named = (create: AgentFactory<never>, member?: string): NamedAdviser[] =>
    Array.from(advisersIn(barSettingsOf(create))?.byName.values() ?? [], (adviser) => ({ member, adviser }));
  const modules = swarmOf(agent)?.modules;
  return modules === undefined ? named(agent) : [...modules].flatMap(([member, { create }]) => named(create, member));
}

export interface NamedService {
  /** Undefined outside a swarm. */
  readonly member: string | undefined;
  readonly service: LoadedService;
}

export function servicesOf(agent: AgentFactory<never>): NamedService[] {
  const named = (create: AgentFactory<never>, member?: string): NamedService[] =>
    Array.from(advisersIn(barSettingsOf(create))?.services.values() ?? [], (service) => ({ member, service }));
  const modules = swarmOf(agent)?.modules;
  return modules === undefined ? named(agent) : [...modules].flatMap(([member, { create }]) => named(create, member));
}

/** Those that have stated a cost, which a budget and a cap can bound. */
export function pricedServicesOf(agent: AgentFactory<never>): NamedService[] {
  return servicesOf(agent).filter(({ service }) => service.costMicroUsd !== undefined);
}

export function hasAnswerers(agent: AgentFactory<never>): boolean {
  return advisersOf(agent).length + servicesOf(agent).length > 0;
}

interface Asker {
  /** The member's name, in a swarm. */
  readonly strategy: string;
  readonly agent: string;
  readonly adviser: string;
  /** The agent's first market, and the last close that it has had. */
  readonly symbol: string;
  readonly closeMs: number;
}

/** Answers for advisers in place of their models. */
export type GivenAdvice = (asker: Asker) => Outcome;

/** Each option means what the flag of that name does. */
export interface AdviceRequest {
  /** The model of the strategy's advisers: its name, or its settings as in a scenario. */
  readonly model?: string | Readonly<Record<string, unknown>> | undefined;
  /** Such as `{ usdPerDay: 1 }`. */
  readonly modelBudget?: Readonly<Record<string, unknown>> | undefined;
  /** In US dollars, for the whole call. The default is 10. */
  readonly maxCost?: number | undefined;
  readonly maxTokens?: number | undefined;
}

const FLAGS = {
  model: "--model",
  modelBudget: "--model-budget",
  maxCost: "--max-cost",
  maxTokens: "--max-tokens",
  against: "--against",
} as const;
const STATE_COST = ". A service counts once it states its cost (costUsd, or cost_usd in Python)";
const OF_SERVICES: Partial<Record<keyof typeof FLAGS, string>> = {
  model: ". A service chooses its own model, as by --set model=NAME in the template team",
  modelBudget: STATE_COST,
  maxCost: STATE_COST,
};

/** @throws {UserError} if there is an option for advisers, although a strategy has none */
export function refuseAdviceOptions(name: string, request: Partial<Record<keyof typeof FLAGS, unknown>>): void {
  const given = (Object.keys(FLAGS) as (keyof typeof FLAGS)[]).find((option) => request[option] !== undefined);
  if (given === undefined) return;
  const orTrader = given.startsWith("model") ? "" : "a scenario with an AI trader, or ";
  const hint = OF_SERVICES[given] ?? "";
  throw new UserError(`${FLAGS[given]} needs ${orTrader}a strategy with advisers, and ${name} has none${hint}`);
}

/** The same for a strategy that has only services. Of the options, only those for money can hold. @throws {UserError} */
export function refuseModelOptions(
  name: string,
  request: Parameters<typeof refuseAdviceOptions>[1],
  hasPriced: boolean,
): void {
  refuseAdviceOptions(name, hasPriced ? { ...request, maxCost: undefined, modelBudget: undefined } : request);
}

import type { ModelAnswer, ModelRequest } from "../../src/agents/ai/model-protocol.ts";
import { MODEL_SERVICE, NO_USAGE } from "../../src/agents/ai/model-protocol.ts";
import type { AgentFactory } from "../../src/agents/port.ts";
import { discardingJournal } from "../../src/kernel/journal-port.ts";
import { systemClock } from "../../src/kernel/system-clock.ts";
import type { DecisionRecord } from "../../src/runs/decisions/decision-record.ts";
import { applyStep } from "../../src/runs/decisions/decision-record.ts";
import { fly } from "../../src/runs/flight.ts";
import { quote, scripted } from "../../src/testing/desk/scripted-agent.ts";
import type { Desk } from "../../src/desk-host/desk.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { World } from "../../src/world/world.ts";

export type Call = readonly [name: string, input: unknown];
export type Model = (request: ModelRequest, signal: AbortSignal) => ModelAnswer | Promise<ModelAnswer>;

export interface TraderFlight {
  readonly model?: Model;
  readonly seconds?: number;
  /** The mid in ticks from each second on. The spread is 20 ticks. */
  readonly mids?: Readonly<Record<number, number>>;
  /** Lots on each side of the book. */
  readonly depthLots?: number;
  /** In place of the one that follows `mids`. */
  readonly maker?: AgentFactory;
  /** Of the network, one way. */
  readonly delay?: string;
  readonly parameters?: object;
  /** Of the whole portfolio. */
  readonly limits?: Readonly<Record<string, unknown>>;
  readonly desk?: object;
  /** Another agent on the desk, whose parameter `width` is 10. */
  readonly colleague?: AgentFactory;
  /** Further fields of the scenario. */
  readonly scenario?: object;
  /** The trader fails, and is started again, as it begins the first decision from this second on. */
  readonly restartsAt?: number;
  readonly onDesk?: (desk: Desk) => void;
}

export const BUY = {
  reason: "test",
  symbol: "ACME",
  side: "buy",
  effect: "open",
  base_quantity: "10",
  stop_price: "995.00",
};
export const SELL = { reason: "test", symbol: "ACME", side: "sell", effect: "reduce", base_quantity: "10" };
export const CONCLUSION = { observation: "seen", reason: "done", expectations: [{ symbol: "ACME", direction: "up" }] };

export function says(answer: unknown): ModelAnswer {
  return { reply: { text: JSON.stringify(answer), calls: [] }, usage: NO_USAGE };
}

export function calls(...made: readonly Call[]): ModelAnswer {
  return {
    reply: { text: "", calls: made.map(([name, input], index) => ({ id: `c${index}`, name, input })) },
    usage: NO_USAGE,
  };
}

/** A model that opens each decision with the next of these answers, and then concludes. */
export function inTurn(...answers: readonly ModelAnswer[]): Model {
  let next = 0;
  return ({ messages }) => (messages.length === 1 ? answers[next++] : undefined) ?? says(CONCLUSION);
}

/** An AI trader that decides every ten seconds, a maker outside of its desk, and no other trader. */
export function traderScenario({
  seconds = 19,
  delay = "1ms",
  parameters,
  limits = {},
  desk,
  scenario,
  restartsAt,
}: TraderFlight): string {
  const defaults = {
    model: { latency: "1s" },
    wake: { intervalMin: "10s", intervalMax: "10s" },
    horizon: "10s",
    timeout: "8s",
  };
  const instrument = { symbol: "ACME", base: "ACME", quote: "USD", tick: "0.01", lot: "1" };
  const funds = { cash: { USD: 1_000_000 }, credit: { ACME: 10_000 } };
  return JSON.stringify({
    version: 1,
    name: "ai",
    seed: 1,
    start: "09:30",
    duration: `${seconds}s`,
    venues: [{ name: "XSIM", fees: { takerBps: 1 }, instruments: [instrument] }],
    network: { kind: "constant", delay },
    population: [{ kind: "aiTrader", name: "trader", desk: "alpha", parameters: { ...defaults, ...parameters } }],
    agents: [
      { file: "maker", name: "maker", account: { cash: 100_000_000, inventory: 100_000 } },
      { file: "colleague", name: "colleague", desk: "alpha", parameters: { width: 10 } },
    ],
    desks: [
      {
        name: "alpha",
        ...funds,
        limits: Object.entries(limits).map(([limit, value]) => ({ scope: "portfolio", limit, value })),
        ...(restartsAt !== undefined && { supervise: {} }),
        ...desk,
      },
    ],
    ...scenario,
  });
}

export interface Flown {
  readonly desk: Desk;
  readonly decisions: readonly DecisionRecord[];
  readonly requests: readonly ModelRequest[];
  /** Of all tool calls. */
  readonly results: readonly Readonly<Record<string, unknown>>[];
  readonly lots: number;
}

export async function flyTrader(options: TraderFlight): Promise<Flown> {
  const { model = inTurn(), mids, colleague = scripted({}) } = options;
  const maker =
    options.maker ??
    scripted(
      Object.fromEntries(
        Object.entries({ 1: 100_000, ...mids }).map(([second, mid]) => [second, quote(mid, options.depthLots)]),
      ),
    );
  const factories = new Map(Object.entries({ maker, colleague }));
  const world = new World(parseScenario(traderScenario(options), "ai.yaml"), { journal: discardingJournal, factories });
  const [desk] = world.desks;
  const records = new Map<string, DecisionRecord>();
  const requests: ModelRequest[] = [];
  let restartNs = (options.restartsAt ?? Infinity) * 1e9;
  desk.decisions.listeners.add((event) => {
    if (event.kind !== "begun" || event.atNs < restartNs) return applyStep(records, event);
    restartNs = Infinity;
    throw new Error("planned failure");
  });
  options.onDesk?.(desk);
  const service = (request: unknown, signal: AbortSignal): unknown => {
    requests.push(request as ModelRequest);
    return model(request as ModelRequest, signal);
  };
  await fly(world, { clock: systemClock, services: { [MODEL_SERVICE]: service } });
  const failed = desk.record.alarms
    .filter((alarm) => alarm.kind === "agentFailed")
    .find(({ message }) => !message.includes("planned failure"));
  if (failed !== undefined) throw new Error(failed.message);
  const decisions = [...records.values()];
  const results = decisions.flatMap((decision) => decision.calls.map(({ result }) => result));
  return { desk, decisions, requests, results, lots: desk.path.portfolio.subAccounts[1].positions[0].lots };
}

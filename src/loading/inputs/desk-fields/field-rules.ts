// Which fields of a desk a strategy's or a swarm's file may set. The mode, the account and the money are the command line's.
import type { StrategyFields } from "../../../world/scenario/desk-signal-schema.ts";
import type { DeskSpec } from "../../../world/scenario/desk-schema.ts";

const ALLOWED = undefined;
const OF_CASH = "the money comes from --cash";
const OF_ACCOUNT = "it would reach beyond the desk's own part of the account, which only a scenario may";
const OF_MARKET = "the command line chooses the markets and the exchanges, with their addresses and keys";

/** By field: why a file may not set it. */
export const DESK_REFUSALS = {
  name: "the desk is named after the file, and knows its orders by that name",
  reports: "the desk counts in the asset of --cash",
  cash: OF_CASH,
  budget: OF_CASH,
  division: OF_CASH,
  credit: "loans come from --leverage",
  holds: "coins of the account are given with --holds",
  allocation: "a swarm's weights divide the money",
  swarm: "a swarm has its weights and its rebalancing beside members, in its own file",
  sellsHoldings: OF_ACCOUNT,
  sharesAccount: OF_ACCOUNT,
  exclusiveAccount: OF_ACCOUNT,
  remote: "the command chooses the mode",
  extraData: "further data comes from --extra-data, in a backtest too",
  reserves: "it needs spare agents, which only a scenario has",
  watcher: "it is for a scenario's simulated venues, and paper and live start a watcher anyway",
  computeDelay: ALLOWED,
  stops: ALLOWED,
  deadManSwitch: ALLOWED,
  waitForDisk: ALLOWED,
  recoveriesMax: ALLOWED,
  cancelOnDisconnect: ALLOWED,
  limits: ALLOWED,
  features: ALLOWED,
  feeds: ALLOWED,
  rateLimits: ALLOWED,
  strategies: ALLOWED,
  netting: ALLOWED,
  shadowDelay: ALLOWED,
  kill: ALLOWED,
  monitor: ALLOWED,
  supervise: ALLOWED,
  bus: ALLOWED,
  reconciliation: ALLOWED,
  reconcileEvery: ALLOWED,
} satisfies Record<keyof DeskSpec, string | undefined>;

/** The same for an item of `strategies`. */
export const STRATEGY_REFUSALS = {
  name: "a strategy is named after its file, or by the swarm",
  budget: OF_CASH,
  state: ALLOWED,
  criteria: ALLOWED,
  otherwise: ALLOWED,
  switches: ALLOWED,
} satisfies Record<keyof StrategyFields, string | undefined>;

/** What is no field of a desk, and might be taken for one. */
const OUTSIDE_REFUSALS: Readonly<Record<string, string>> = {
  desks: "paths begin below the desk, as in monitor.breakers",
  agents: "parameters come from --set, and leverage from --leverage",
  venues: OF_MARKET,
  exchange: OF_MARKET,
  address: OF_MARKET,
  providers: OF_MARKET,
  keys: OF_MARKET,
  testnet: OF_MARKET,
  mode: "the command chooses the mode",
  wholeAccount: OF_ACCOUNT,
};

const REFUSALS = new Map(Object.entries({ ...OUTSIDE_REFUSALS, ...STRATEGY_REFUSALS, ...DESK_REFUSALS }));

/** The words with which a path may begin. */
export const ALLOWED_STEPS: readonly string[] = [...REFUSALS.keys()].filter((step) => REFUSALS.get(step) === undefined);

/** Why no path may begin with this step. */
export function refusalOf(step: string): string | undefined {
  return REFUSALS.get(step);
}

export function firstStepOf(path: string): string {
  return path.split(/[.[]/)[0];
}

import type { DeskObservers } from "../../desk/model/desk-observer.ts";
import type { PassingHalts } from "../../desk/monitor/passing-halts.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import type { Strategies } from "../../desk/strategies/strategies.ts";
import type { DeskFeed } from "../desk-feed.ts";
import type { DeskDependencies } from "../desk-dependencies.ts";
import type { DeskIntents } from "./desk-intents.ts";
import type { DeskRecord } from "../desk-record.ts";
import type { DeskSignals } from "../desk-signals.ts";
import type { AlertBook } from "../../desk/monitor/alert-book.ts";
import type { DeskEquity } from "../../desk/monitor/desk-equity.ts";
import type { Expenses } from "../../desk/portfolio/expenses.ts";
import type { DecisionLog } from "../decision-log.ts";
import type { ModelWatch } from "../model-watch.ts";
import type { KillSwitch } from "../../desk/monitor/kill-switch.ts";

/** Dependencies shared by a desk's agents. */
export interface DeskAgentsDependencies extends DeskDependencies {
  readonly strategies: Strategies;
  readonly feed: DeskFeed;
  readonly intents: DeskIntents;
  readonly record: DeskRecord;
  readonly equity: DeskEquity;
  readonly expenses: Expenses;
  readonly passingHalts: PassingHalts;
  readonly kill: KillSwitch;
  readonly alerts: AlertBook;
  /** See `HealthWatch`. */
  readonly lateness: () => number;
  readonly isJournalBehind: () => boolean;
  /** Whether an agent has failed, and will not be restarted. */
  readonly isOutForGood: (agent: number) => boolean;
  readonly decisions: DecisionLog;
  readonly models: ModelWatch;
  readonly signals: DeskSignals;
  /** The way of real orders. */
  readonly path: OrderPath;
  /** Observers that report both real and shadow orders to agents. */
  readonly toAgents: DeskObservers;
  /** See `MovedMoney.count`. */
  readonly movesCount: () => number;
}

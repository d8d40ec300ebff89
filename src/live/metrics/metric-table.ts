/** A metric as it is exported. Names and units follow Prometheus's conventions. */
export interface MetricEntry {
  readonly name: string;
  readonly type: "counter" | "gauge" | "histogram";
  readonly labels: readonly string[];
  readonly help: string;
  readonly buckets?: readonly number[];
}

/** From 1 us to 1 s. */
const STAGE_SECONDS = [1e-6, 2e-6, 5e-6, 1e-5, 2e-5, 5e-5, 1e-4, 2e-4, 5e-4, 1e-3, 2e-3, 5e-3, 1e-2, 0.1, 1];
/** From 100 us to 10 s. */
const ANSWER_SECONDS = [1e-4, 5e-4, 1e-3, 2e-3, 5e-3, 1e-2, 2e-2, 5e-2, 0.1, 0.2, 0.5, 1, 5, 10];
const BASIS_POINTS = [-50, -20, -10, -5, -2, -1, 0, 1, 2, 5, 10, 20, 50];

const OF_SCOPE = ["desk", "scope", "of"] as const;
const OF_PROVIDER = ["desk", "provider"] as const;
const OF_MARKET = ["desk", "venue", "instrument"] as const;

/** Every metric of a desk. Docs, dashboards and alert rules are held against this table by tests. */
export const METRICS = {
  // How fast it is.
  stage: {
    name: "tradeswarm_stage_seconds",
    type: "histogram",
    labels: ["desk", "stage"],
    help: "Time from a market event, a candle or a book to an order's leaving, by stage; `total` is the whole way",
    buckets: STAGE_SECONDS,
  },
  answer: {
    name: "tradeswarm_answer_seconds",
    type: "histogram",
    labels: ["desk", "venue"],
    help: "Time from an order's leaving to the venue's word that it works",
    buckets: ANSWER_SECONDS,
  },
  lag: {
    name: "tradeswarm_lag_seconds",
    type: "gauge",
    labels: ["desk"],
    help: "How late the desk came to its last valuation",
  },
  journalLag: {
    name: "tradeswarm_journal_lag_seconds",
    type: "gauge",
    labels: ["desk"],
    help: "How long an entry of the journal took until it was durable; most orders wait for that",
  },
  journalWaiting: {
    name: "tradeswarm_journal_waiting_entries",
    type: "gauge",
    labels: ["desk"],
    help: "Entries of the journal that are written and not yet durable",
  },
  time: {
    name: "tradeswarm_time_seconds",
    type: "gauge",
    labels: ["desk"],
    help: "The desk's time, since the run began",
  },
  // What it does.
  intents: {
    name: "tradeswarm_intents_total",
    type: "counter",
    labels: ["desk", "strategy", "outcome"],
    help: "Intents by what became of them at once: placed or denied",
  },
  denials: {
    name: "tradeswarm_denials_total",
    type: "counter",
    labels: ["desk", "strategy", "reason"],
    help: "Intents that the risk stage denied, by reason",
  },
  orders: {
    name: "tradeswarm_orders_total",
    type: "counter",
    labels: ["desk", "venue", "strategy", "status"],
    help: "Orders that are done, by their final status",
  },
  orderedLots: {
    name: "tradeswarm_ordered_lots_total",
    type: "counter",
    labels: ["desk", "strategy"],
    help: "Lots of strategies' own orders that are done, without the exits and hedges that the desk places",
  },
  filledLots: {
    name: "tradeswarm_filled_lots_total",
    type: "counter",
    labels: ["desk", "strategy"],
    help: "Lots of them that were filled: divided by the ordered lots, the fill ratio",
  },
  fills: {
    name: "tradeswarm_fills_total",
    type: "counter",
    labels: ["desk", "venue", "outcome"],
    help: "Fills by what became of them: booked, quarantined, refused",
  },
  slippage: {
    name: "tradeswarm_slippage_bps",
    type: "histogram",
    labels: ["desk", "strategy"],
    help: "How much worse than the mid at the decision fills were, in basis points; below 0 where better",
    buckets: BASIS_POINTS,
  },
  predictions: {
    name: "tradeswarm_predictions_total",
    type: "counter",
    labels: ["desk", "strategy", "outcome"],
    help: "Intents whose horizon is over, by where the price went: right, wrong, flat",
  },
  forecasts: {
    name: "tradeswarm_forecasts_total",
    type: "counter",
    labels: ["desk", "agent", "model", "outcome"],
    help: "Forecasts of trained models, by where the price went: right, wrong, flat",
  },
  forecastSkill: {
    name: "tradeswarm_forecast_skill_ratio",
    type: "gauge",
    labels: ["desk", "agent", "model"],
    help: "The share of a constant forecast's squared error that a model has lately removed",
  },
  forecastMean: {
    name: "tradeswarm_forecast_mean",
    type: "gauge",
    labels: ["desk", "agent", "model", "of"],
    help: "The recent mean of: forecast, outcome",
  },
  retrainings: {
    name: "tradeswarm_retrainings_total",
    type: "counter",
    labels: ["desk", "agent", "model"],
    help: "Fits of a model to its rolling window",
  },
  predictedMove: {
    name: "tradeswarm_predicted_move_bps",
    type: "gauge",
    labels: ["desk", "strategy"],
    help: "Mean move of the price within an intent's horizon, in its direction, in basis points",
  },
  // What it has.
  ownEquity: {
    name: "tradeswarm_own_equity",
    type: "gauge",
    labels: ["desk"],
    help: "The desk's budget and its strategies' profit, without the owner's other coins; without a budget, the accounts are the capital",
  },
  ownDailyLoss: {
    name: "tradeswarm_own_daily_loss",
    type: "gauge",
    labels: ["desk"],
    help: "What the desk's strategies have lost together since the day began",
  },
  ownDrawdown: {
    name: "tradeswarm_own_drawdown",
    type: "gauge",
    labels: ["desk"],
    help: "What the desk's strategy or swarm lacks to its highest equity; of several strategies that are no swarm, the sum",
  },
  equity: {
    name: "tradeswarm_equity",
    type: "gauge",
    labels: OF_SCOPE,
    help: "What the accounts of the portfolio or a venue are worth; what an agent, a strategy or an instrument has earned",
  },
  profitParts: {
    name: "tradeswarm_profit",
    type: "gauge",
    labels: ["desk", "strategy", "part"],
    help: "Where a strategy's profit came from: realized, unrealized, fees (below 0 where paid), funding and models add up to it",
  },
  drawdown: {
    name: "tradeswarm_drawdown",
    type: "gauge",
    labels: OF_SCOPE,
    help: "What is missing to the highest equity ever",
  },
  dailyLoss: {
    name: "tradeswarm_daily_loss",
    type: "gauge",
    labels: OF_SCOPE,
    help: "What was lost since the day began",
  },
  grossExposure: {
    name: "tradeswarm_gross_exposure",
    type: "gauge",
    labels: OF_SCOPE,
    help: "Value of all positions, long and short",
  },
  netExposure: {
    name: "tradeswarm_net_exposure",
    type: "gauge",
    labels: OF_SCOPE,
    help: "Value of long positions less that of short ones",
  },
  limitUsed: {
    name: "tradeswarm_limit_used_ratio",
    type: "gauge",
    labels: [...OF_SCOPE, "limit"],
    help: "How much of a limit on losses or exposure is used up: from 1 on positions may only be reduced",
  },
  position: {
    name: "tradeswarm_position_lots",
    type: "gauge",
    labels: OF_MARKET,
    help: "Lots that the desk holds; below 0 where it is short",
  },
  // How well it is.
  working: {
    name: "tradeswarm_working_orders",
    type: "gauge",
    labels: ["desk", "venue", "status"],
    help: "Orders that are not done, by status",
  },
  waiting: {
    name: "tradeswarm_waiting_messages",
    type: "gauge",
    labels: ["desk", "venue"],
    help: "Messages that wait for the journal or for the venue's rate limits",
  },
  pairUp: {
    name: "tradeswarm_pair_up",
    type: "gauge",
    labels: ["desk", "part"],
    help: "On the leader of two hosts: 1 if the `standby` could take over, and if the `keeper` renews the lease",
  },
  venueOpen: {
    name: "tradeswarm_venue_open",
    type: "gauge",
    labels: ["desk", "venue"],
    help: "1 where orders may be sent: its session is up, and it has not failed too often",
  },
  reconciling: {
    name: "tradeswarm_venue_reconciling",
    type: "gauge",
    labels: ["desk", "venue"],
    help: "1 where there is no new risk until the account has been compared",
  },
  silence: {
    name: "tradeswarm_venue_silence_seconds",
    type: "gauge",
    labels: ["desk", "venue"],
    help: "Time since a venue's account could last be compared",
  },
  quoteAge: {
    name: "tradeswarm_quote_age_seconds",
    type: "gauge",
    labels: OF_MARKET,
    help: "Age of the last price that the desk knows",
  },
  feedMessages: {
    name: "tradeswarm_feed_messages_total",
    type: "counter",
    labels: [...OF_PROVIDER, "outcome"],
    help: "Messages of market data, by what became of them: taken, refused, duplicate",
  },
  feedGaps: {
    name: "tradeswarm_feed_gaps_total",
    type: "counter",
    labels: OF_PROVIDER,
    help: "Books that had to be asked for anew",
  },
  conflated: {
    name: "tradeswarm_conflated_events_total",
    type: "counter",
    labels: ["desk"],
    help: "Market events that were summed up with newer ones, because the desk was behind; trades never are",
  },
  feedDelay: {
    name: "tradeswarm_feed_delay_seconds",
    type: "gauge",
    labels: OF_PROVIDER,
    help: "Delay of market data beyond the shortest one, which 99 of 100 messages of the last two minutes did not pass",
  },
  feedAvailability: {
    name: "tradeswarm_feed_availability",
    type: "gauge",
    labels: OF_PROVIDER,
    help: "Share of the time in which a provider was up and, at an exchange, had prices that were not stale",
  },
  mismatches: {
    name: "tradeswarm_mismatches_total",
    type: "counter",
    labels: ["desk", "venue", "kind", "resolution"],
    help: "What differed between a venue's account and the desk's, and whom the desk believed",
  },
  alarms: {
    name: "tradeswarm_alarms_total",
    type: "counter",
    labels: ["desk", "alarm"],
    help: "Errors between the desk and its venues",
  },
  quarantined: {
    name: "tradeswarm_quarantined_fills",
    type: "gauge",
    labels: ["desk"],
    help: "Fills that fit no order and wait for an operator to claim them",
  },
  kills: {
    name: "tradeswarm_kill_engaged",
    type: "gauge",
    labels: ["desk", "scope", "of", "grade"],
    help: "1 where the kill switch is engaged",
  },
  alerts: {
    name: "tradeswarm_alerts_active",
    type: "gauge",
    labels: ["desk", "alert", "severity", "runbook"],
    help: "Alerts that last, by kind, with the page that says what to do",
  },
  notifications: {
    name: "tradeswarm_notifications_total",
    type: "counter",
    labels: ["channel", "outcome"],
    help: "Alerts that were told, by what became of the message: delivered, failed, dropped",
  },
  // How its models are doing.
  modelRequests: {
    name: "tradeswarm_model_requests_total",
    type: "counter",
    labels: ["desk", "agent", "outcome"],
    help: "Requests to a language model: `answered`, or the kind of failure",
  },
  adviserAnswers: {
    name: "tradeswarm_adviser_answers_total",
    type: "counter",
    labels: ["desk", "agent", "adviser", "outcome"],
    help: "Questions to a strategy's adviser: `answered` or `otherwise`",
  },
  modelLatency: {
    name: "tradeswarm_model_latency_seconds",
    type: "histogram",
    labels: ["desk", "agent"],
    help: "Time from a request to the model's answer",
    buckets: [0.5, 1, 2, 5, 10, 20, 60, 120],
  },
  modelTokens: {
    name: "tradeswarm_model_tokens_total",
    type: "counter",
    labels: ["desk", "agent"],
    help: "Tokens in and out",
  },
  modelCost: {
    name: "tradeswarm_model_cost_usd_total",
    type: "counter",
    labels: ["desk", "agent"],
    help: "What the model has cost; missing if its price is unknown",
  },
  modelBudget: {
    name: "tradeswarm_model_budget_used_ratio",
    type: "gauge",
    labels: ["desk", "agent"],
    help: "The share of today's budget that is spent",
  },
  modelRung: {
    name: "tradeswarm_model_rung",
    type: "gauge",
    labels: ["desk", "agent"],
    help: "0 while the model works; 1 abstain, 2 no entries, 3 positions closed",
  },
} as const satisfies Readonly<Record<string, MetricEntry>>;

import { METRICS } from "../../src/live/metrics/metric-table.ts";
import type { Dashboard } from "./panel.ts";
import { chart, line, of, perSecond, quantile, row, share } from "./panels.ts";

const right = `sum by (strategy) (${of("predictions", 'outcome="right"')})`;
const scored = `sum by (strategy) (${of("predictions")})`;

/** How well a desk trades: speed, fills, denials, and whether it was right. */
export const EXECUTION_DASHBOARD: Dashboard = {
  uid: "tradeswarm-execution",
  title: "tradeswarm: execution",
  panels: [
    row("How fast"),
    chart("Market event to order, 99 of 100 are faster", "s", [line(quantile("stage", 0.99, "stage"), "{{stage}}")], {
      help: "By stage; `total` is the whole way. In `execution` orders wait for the journal and for rate limits.",
    }),
    chart("Market event to order, median", "s", [line(quantile("stage", 0.5, "stage"), "{{stage}}")], {
      help: "By stage; `total` is the whole way.",
    }),
    chart(
      "Order to the venue's answer",
      "s",
      [
        line(quantile("answer", 0.5, "venue"), "{{venue}} median"),
        line(quantile("answer", 0.99, "venue"), "{{venue}} 99 of 100"),
      ],
      { help: "Until the venue says that the order works." },
    ),
    chart(
      "Lateness",
      "s",
      [
        line(of("lag"), "{{desk}} comes late to its timers"),
        line("nodejs_eventloop_lag_p99_seconds", "event loop, 99 of 100"),
      ],
      { help: "A desk that is late has more to do than it can: fewer agents, or a faster machine." },
    ),

    row("How well"),
    chart(
      "Share of ordered lots that was filled",
      "percentunit",
      [line(share(perSecond("filledLots", "strategy"), perSecond("orderedLots", "strategy")), "{{strategy}}")],
      { help: "Of orders that are done. A low value is normal for a market maker." },
    ),
    chart("Slippage in basis points, median", "none", [line(quantile("slippage", 0.5, "strategy"), "{{strategy}}")], {
      help: "How much worse than the mid at the decision fills were; below 0 where better.",
    }),
    chart("Predictions that were right", "percentunit", [line(share(right, scored), "{{strategy}}")], {
      help: "Of intents whose horizon is over, whether or not they became orders.",
    }),
    chart("Mean move after an intent, in basis points", "none", [line(of("predictedMove"), "{{strategy}}")], {
      help: "In the intent's direction, within its horizon. It must be worth more than slippage and fees.",
    }),
    chart("Skill of trained models", "percentunit", [line(of("forecastSkill"), "{{agent}} {{model}}")], {
      help: "Below 0, a constant forecast has lately done better.",
    }),
    chart("Forecasts against outcomes", "none", [line(of("forecastMean"), "{{agent}} {{model}} {{of}}")], {
      help: "Recent means: the share of rises, or the log return.",
    }),

    row("What becomes of it"),
    chart("Intents", "ops", [line(perSecond("intents", "strategy, outcome"), "{{strategy}} {{outcome}}")], {
      help: "What agents want: placed as orders, or denied by the risk stage.",
    }),
    chart("Denials by reason", "ops", [line(perSecond("denials", "reason"), "{{reason}}")], {
      help: "docs/reference/risk-limits.md says what each reason means.",
    }),
    chart("How orders end", "ops", [line(perSecond("orders", "status"), "{{status}}")], {
      help: "`rejected` is the venue's word: more than a few of them trip a breaker.",
    }),
    chart(
      "Queues",
      "none",
      [
        line(`sum by (venue) (${of("waiting")})`, "{{venue}} messages that wait"),
        line(`sum by (venue, status) (${of("working")})`, "{{venue}} orders {{status}}"),
        line(of("journalWaiting"), "{{desk}} entries on their way to disk"),
      ],
      { help: "Messages wait for the journal, or for the venue's rate limits." },
    ),
    chart(
      "Errors",
      "ops",
      [
        line(perSecond("alarms", "alarm"), "{{alarm}}"),
        line(perSecond("mismatches", "kind"), "{{kind}}"),
        line(perSecond("fills", "outcome"), "fills {{outcome}}"),
      ],
      { help: "Between the desk and its venues. The page of each alert says what to do." },
    ),
    chart(
      "Alerts told",
      "ops",
      [
        line(
          `sum by (channel, outcome) (rate(${METRICS.notifications.name}[$__rate_interval]))`,
          "{{channel}} {{outcome}}",
        ),
      ],
      { help: "What failed or was dropped reached nobody." },
    ),
  ],
};

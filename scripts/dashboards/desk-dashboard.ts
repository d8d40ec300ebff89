import type { Dashboard } from "./panel.ts";
import { chart, countOf, line, of, orNone, perSecond, row, stat } from "./panels.ts";

const PORTFOLIO = 'scope="portfolio"';
const STRATEGY = 'scope="strategy"';
const OF_PORTFOLIO_LIMITS = "It moves with the owner's other coins too. Only limits of the scope `portfolio` count it.";

/** A desk's status: first what needs an operator, then the money, then the desk's dependencies. */
export const DESK_DASHBOARD: Dashboard = {
  uid: "tradeswarm-desk",
  title: "tradeswarm: desk",
  panels: [
    row("Must I act?"),
    stat("Critical alerts", "none", countOf("alerts", 'severity="critical"'), {
      help: "Look at these now: the list below names the page that says what to do.",
      warns: [1, 1],
    }),
    stat("Other alerts", "none", countOf("alerts", 'severity!="critical"'), {
      help: "Look at these today: the list below names the page that says what to do.",
      warns: [1, 10],
    }),
    stat("Kills engaged", "none", countOf("kills"), {
      help: "What they stop is listed below. `tradeswarm resume` releases them.",
      warns: [1, 1],
    }),
    stat("Orders of unknown fate", "none", countOf("working", 'status="unknown"'), {
      help: "The venues are being asked. While there are some, positions may be other than they look.",
      warns: [1, 10],
    }),
    stat("Limit that is used most", "percentunit", orNone(`max by (desk) (${of("limitUsed")})`), {
      help: "Of the limits on losses and exposure. From 100 % on positions may only be reduced there.",
      warns: [0.8, 1],
    }),
    stat("Since accounts were compared", "s", `max by (desk) (${of("silence")})`, {
      help: "With the venue that has been silent for longest. `tradeswarm reconcile` compares them now.",
      warns: [30, 60],
    }),
    {
      title: "Alerts that last",
      type: "table",
      unit: "none",
      width: 12,
      queries: [line(of("alerts"), "")],
      help: "Each names the page that says what to do, from the project's root.",
    },
    {
      title: "What is stopped",
      type: "table",
      unit: "none",
      width: 12,
      queries: [line(of("kills"), "")],
      help: "`tradeswarm status` says how far each kill has come, and names orders of unknown fate.",
    },

    row("Money"),
    stat("Equity", "locale", of("ownEquity"), {
      help: "The desk's budget and its strategies' profit, without the owner's other coins.",
    }),
    stat("Profit", "locale", `sum by (desk) (${of("profitParts")})`, {
      help: "Since the desk's first start, at exit prices and after costs. `tradeswarm status` begins with it.",
    }),
    stat("Lost today", "locale", of("ownDailyLoss"), { help: "Of the equity, since midnight of the desk's time." }),
    stat("Drawdown", "locale", of("ownDrawdown"), {
      help: "What is missing to the highest equity. Of several strategies that are no swarm, it is the sum of theirs.",
    }),
    stat("Gross exposure", "locale", of("grossExposure", PORTFOLIO), { help: "The desk's positions, long and short." }),
    stat("Net exposure", "locale", of("netExposure", PORTFOLIO), { help: "Long positions less short ones." }),
    ...[
      stat("Whole account", "locale", of("equity", PORTFOLIO), {
        help: "What the accounts at all venues are worth, with the owner's other coins of the listed assets.",
      }),
      stat("Whole account: lost today", "locale", of("dailyLoss", PORTFOLIO), { help: OF_PORTFOLIO_LIMITS }),
      stat("Whole account: drawdown", "locale", of("drawdown", PORTFOLIO), { help: OF_PORTFOLIO_LIMITS }),
      stat("Fills nobody has claimed", "none", of("quarantined"), {
        help: "They fit no order of the desk, and are in no strategy's books. `tradeswarm claim` gives them to an agent.",
        warns: [1, 1],
      }),
    ].map((panel) => ({ ...panel, width: 6 })),
    chart("Result by strategy", "locale", [line(of("equity", STRATEGY), "{{of}}")], {
      help: "What each would have earned if it got out now, less its fees.",
    }),
    chart("Where it came from", "locale", [line(of("profitParts"), "{{strategy}} {{part}}")], {
      help: "What is realized and unrealized, fees, funding and the cost of models: together each strategy's result.",
    }),
    chart("Limits used", "percentunit", [line(of("limitUsed"), "{{scope}} {{of}} {{limit}}")], {
      help: "From 100 % on positions may only be reduced in that scope.",
      warns: [0.8, 1],
    }),
    chart(
      "Exposure",
      "locale",
      [line(of("grossExposure", PORTFOLIO), "{{desk}} gross"), line(of("netExposure", PORTFOLIO), "{{desk}} net")],
      { help: "At the mids, in the asset in which the desk reports." },
    ),
    chart("Positions in lots", "locale", [line(of("position"), "{{instrument}} at {{venue}}")], {
      help: "Below 0 where the desk is short.",
    }),

    row("What it depends on"),
    chart(
      "Venues",
      "bool_yes_no",
      [line(of("venueOpen"), "{{venue}} takes orders"), line(`1 - ${of("reconciling")}`, "{{venue}} takes new risk")],
      { help: "No new risk while an account is compared, or differs from the desk's books." },
    ),
    chart("Age of the last price", "s", [line(of("quoteAge"), "{{instrument}} at {{venue}}")], {
      help: "Long in a quiet market, too. Beyond `referenceAgeMax` nothing new is risked there.",
    }),
    chart(
      "Messages of market data",
      "ops",
      [
        line(perSecond("feedMessages", "provider, outcome"), "{{provider}} {{outcome}}"),
        line(perSecond("feedGaps", "provider"), "{{provider}} books lost"),
      ],
      { help: "Refused ones are kept: `tradeswarm status` counts them." },
    ),
    chart("Delay of market data, 99 of 100 are faster", "s", [line(of("feedDelay"), "{{provider}}")], {
      help: "Beyond the shortest delay seen. From 1 s on the desk does not trust the provider.",
      warns: [0.5, 1],
    }),
    chart("Time for which a provider was connected", "percentunit", [line(of("feedAvailability"), "{{provider}}")], {
      help: "Since the desk's start.",
    }),
    chart(
      "Journal on disk",
      "s",
      [
        line(of("journalLag"), "{{desk}} until an entry is durable"),
        line(of("lag"), "{{desk}} comes late to its timers"),
      ],
      { help: "No order leaves before its entry is durable: this is part of every order's way.", warns: [0.1, 1] },
    ),
    chart("Ready for a takeover", "none", [line(of("pairUp"), "{{desk}} {{part}}")], {
      help: "For a desk on two hosts. While either line is at 0, the standby cannot take over.",
    }),
  ],
};

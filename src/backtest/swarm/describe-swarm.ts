// What the report says about a swarm: what all members have in common once, and the rest by name.
import { isOfUnmetFields } from "../orders/stated-desk.ts";
import { bySymbol } from "../../agents/strategy/universe.ts";
import { intervalText } from "../../core/bar-interval.ts";
import { namesText } from "../../core/names-text.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { moneyText, plural } from "../../core/figure-text.ts";
import type { TrackDetails } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import { OWN_DATA } from "../inputs/extra-data.ts";
import { DELISTING_ADVICE } from "../results/incidents.ts";
import { lastingToTheEnd } from "../instruments/account-days.ts";
import type { MarketTerms } from "../instruments/market-terms.ts";
import type { FinishedMember, PlayedSwarm } from "./played-swarm.ts";

const SYMBOLS_LISTED_MAX = 10;
const RULE_TEXTS = {
  fixed: "back to the weights",
  inverseVolatility: "to the weights, tilted towards calmer members",
  performance: "to the weights, tilted towards members that have done well",
} as const;
/** The checks that can matter to the plots of a member without weight. The others concern trading. */
const CHECKS_OF_PLOTS: ReadonlySet<string> = new Set([
  OWN_DATA,
  "data",
  "history",
  "series",
  "signals",
  "rules",
  "contamination",
  "forecasts",
]);

export function describeSwarm(
  played: PlayedSwarm,
  all: readonly FinishedMember[],
): Pick<TrackDetails, "market" | "assumptions" | "findings" | "limitsBroken" | "stamps" | "madeUp"> {
  const funded = all.filter(({ run }) => run.weight > 0);
  const symbols = [...new Set(funded.flatMap(({ run }) => run.symbols))].sort((a, b) =>
    bySymbol({ symbol: a }, { symbol: b }),
  );
  const lengths = [...new Set(funded.map(({ record }) => record.barMs))].sort((a, b) => a - b);
  const traded = symbols.length > SYMBOLS_LISTED_MAX ? `${symbols.length} instruments` : symbols.join(", ");
  const stamps = [...new Set(all.flatMap(({ record }) => record.stamps ?? []))];
  const madeUp = all.find(({ record }) => record.madeUp !== undefined)?.record.madeUp;
  return {
    ...(madeUp !== undefined && { madeUp }),
    ...(stamps.length > 0 && { stamps }),
    market: `${traded}, ${lengths.map((ms) => intervalText(ms)).join(", ")} bars`,
    assumptions: [...swarmRows(played), ...memberRows(funded)],
    findings: [
      ...played.plan.deskFindings,
      ...idleFindings(all),
      ...endedFindings(played, funded),
      ...lossFindings(played),
      ...memberFindings(all),
    ],
    limitsBroken: funded.reduce((sum, { record }) => sum + (record.limitsBroken ?? 0), played.events.lossLimitsReached),
  };
}

function swarmRows({ plan, events }: PlayedSwarm): [string, string][] {
  const { swarm, limitsOfSum } = plan;
  const weights = swarm.members.map(({ name, weight }) => `${name} ${weight}`).join(", ");
  const moved = events.transfers.reduce((sum, { amount }) => sum + Math.max(0, amount), 0);
  const rebalancing =
    swarm.rebalancing === undefined
      ? "Never: each member keeps its profit"
      : `Every ${intervalText(swarm.rebalancing.everyMs)}, ${RULE_TEXTS[swarm.rebalancing.rule]}; ${plural(events.rebalancings, "time")}, which moved ${moneyText(moved)}`;
  const limits = Object.entries(limitsOfSum).map(([name, value]) => `${name} ${value}`);
  const rows: [string, string][] = [
    ["Weights", weights],
    ["Rebalancing", rebalancing],
  ];
  if (limits.length > 0) rows.push(["Limits of the sum", `${limits.join(", ")}, at each close`]);
  if (plan.sharesImpact)
    rows.push(["Members' impact", "Shared; orders of one moment pay one price, that of their net"]);
  return rows;
}

function memberRows(funded: readonly FinishedMember[]): [string, string][] {
  const rows = funded.flatMap(({ run, record }) =>
    (record.assumptions ?? []).map(([name, text]) => ({ member: run.name, name, text })),
  );
  return [...Map.groupBy(rows, ({ name }) => name)].flatMap(([name, named]) => {
    const byText = Map.groupBy(named, ({ text }) => text);
    return Array.from(byText, ([text, alike]): [string, string] => [
      byText.size === 1 ? name : `${name} of ${namesText(alike.map(({ member }) => member))}`,
      text,
    ]);
  });
}

function memberFindings(all: readonly FinishedMember[]): Finding[] {
  const found = all.flatMap(({ run, record }) =>
    (record.findings ?? [])
      .filter((finding) => !isOfUnmetFields(finding))
      .filter(({ check }) => run.weight > 0 || CHECKS_OF_PLOTS.has(check))
      .map((finding) => ({ member: run.name, finding })),
  );
  const fundedNames = all.filter(({ run }) => run.weight > 0).map(({ run }) => run.name);
  return [...Map.groupBy(found, ({ finding }) => finding.sentence).values()].flatMap((alike): Finding[] => {
    const [{ finding }] = alike;
    const members = alike.map(({ member }) => member);
    const isOfAll = members.length === all.length;
    // Another member may have used them.
    if (finding.kind === "unused columns") return isOfAll ? [finding] : [];
    const isCommon = isOfAll || (fundedNames.length > 1 && fundedNames.every((name) => members.includes(name)));
    return [isCommon ? finding : { ...finding, members }];
  });
}

function* idleFindings(all: readonly FinishedMember[]): Iterable<Finding> {
  for (const { run, record } of all) {
    const { orders } = record.counts;
    if (run.weight > 0 && orders === 0 && !run.stage.columns.lacksPlot) {
      const sentence = `It has ${moneyText(run.cash)} ${record.currency} and never sent an order: if it only plots, give it --weight ${run.name}=0.`;
      yield { check: "members", severity: "warning", sentence, members: [run.name] };
    }
    if (run.weight === 0 && orders > 0) {
      const sentence = `It has weight 0, so its ${plural(orders, "order")} opened nothing.`;
      yield { check: "members", severity: "note", sentence, members: [run.name] };
    }
  }
}

/** A member ends with the last of its markets, so it does not close that position as a portfolio would. */
function* endedFindings({ plan }: PlayedSwarm, funded: readonly FinishedMember[]): Iterable<Finding> {
  const lasting = lastingToTheEnd(funded.flatMap(({ run }) => [...run.stage.markets.values()]));
  const endsEarly = (terms: MarketTerms): boolean => !lasting.has(terms) && terms.survey.lastMs <= terms.bars.lastMs;
  const ended = funded
    .filter(({ run }) => !run.account.isRuined && [...run.stage.markets.values()].every(endsEarly))
    .sort((a, b) => a.record.endMs - b.record.endMs);
  if (ended.length === 0) return;
  const [{ run: first, record }] = ended;
  const isOne = ended.length === 1;
  const names = namesText(ended.map(({ run }) => run.name));
  const place = `${isOne ? "" : "first "}in ${namesText(first.symbols)} at ${timeText(record.endMs)}`;
  const open = ended.reduce((sum, member) => sum + member.record.openTrades.length, 0);
  const equity = ended.reduce((sum, { run }) => sum + run.account.equity, 0);
  const positions = open === 0 ? "" : ` ${plural(open, "position")} stayed open, valued at the last price.`;
  const rebalancing = plan.swarm.rebalancing === undefined ? "" : ", and was left out of each rebalancing";
  const money = `${isOne ? "Its" : "Their"} equity of ${moneyText(equity)} ${record.currency} lay idle from then on${rebalancing}`;
  const sentence = `The data of ${isOne ? "member" : "the members"} ${names} ends early (${place}).${positions} ${money}: ${DELISTING_ADVICE}.`;
  yield { check: "universe", severity: "warning", sentence };
}

function* lossFindings({ events }: PlayedSwarm): Iterable<Finding> {
  if (events.lossLimitsReached === 0) return;
  const sentence = `The swarm reached a loss limit ${plural(events.lossLimitsReached, "time")}, and all members could then only reduce.`;
  yield { check: "members", severity: "warning", sentence };
}

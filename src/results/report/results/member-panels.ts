import { moneyText, numberText, percentText, signed } from "../../../core/figure-text.ts";
import { hadCapital, type MemberResult } from "../../performance/member-results.ts";
import type { MemberTrack, TrackRecord } from "../../performance/track-record.ts";
import { escapeHtml, tableOf } from "../html.ts";
import type { ReportClock } from "./clock.ts";
import { COLOURS } from "./portfolio-panels.ts";
import { plot, readoutsOf, scaleOf, timeAxis, x } from "./time-charts.ts";

const COLUMNS = 80;
const INDENT = "  ";
const NAME_COLUMNS = 20;
/** From this much starting cash on, the terminal leaves out the cents. */
const WHOLE_MONEY_FROM = 1_000;
const POINTS_MAX = 600;
const WITHOUT = "Swarm without it";
const WITHOUT_HEAD = ["Return", "Drawdown", "Sharpe"];
const IMPACT_HEAD = ["Impact", "Caused by others"];

type Rows = readonly (readonly string[])[];

/** The table for a terminal, and an empty line. The reruns get a table of their own where one would be too wide. */
export function memberLines(members: readonly MemberResult[], startingCash: number): string[] {
  const money = (amount: number): string =>
    startingCash >= WHOLE_MONEY_FROM ? numberText(amount, 0) : moneyText(amount);
  const own = [
    ["Member", "Weight", "Profit", "Return", "Drawdown", "Costs", "Corr."],
    ...members.map((member) => [
      shortName(member.name),
      percentText(member.weight),
      signed(money(member.profit)),
      signed(percentText(member.return)),
      percentText(member.drawdown),
      money(member.costs),
      numberText(member.correlation),
    ]),
  ];
  const impacts = [
    ["Member", ...IMPACT_HEAD],
    ...members.map((member) => [shortName(member.name), ...impactCells(member, money)]),
  ];
  const ending = hasImpact(members) ? ["", ...fitted(impacts), ""] : [""];
  if (!hasReruns(members)) return [...fitted(own), ...ending];

  const reruns = [WITHOUT_HEAD, ...members.map((member) => withoutCells(member))];
  const joined = fitted(own.map((row, at) => [...row, ` ${reruns[at][0]}`, ...reruns[at].slice(1)]));
  const [head] = joined;
  if (head.length <= COLUMNS) return [" ".repeat(head.lastIndexOf(WITHOUT_HEAD[0])) + WITHOUT, ...joined, ...ending];
  const apart = reruns.map((row, at) => [at === 0 ? "Swarm without" : own[at][0], ...row]);
  return [...fitted(own), "", ...fitted(apart), ...ending];
}

function shortName(name: string): string {
  return name.length > NAME_COLUMNS ? `${name.slice(0, NAME_COLUMNS - 1)}…` : name;
}

export function membersTable(members: readonly MemberResult[]): string {
  const hasTransfers = members.some(({ transferred }) => transferred !== 0);
  const hasFunding = members.some(({ funding }) => funding !== 0);
  const showsImpact = hasImpact(members);
  const showsReruns = hasReruns(members);
  const head = [
    "Name",
    "Profit",
    "Return",
    "Weight",
    ...(hasTransfers ? ["Received"] : []),
    "Drawdown",
    "Sharpe",
    "Closed",
    "Fees",
    ...(hasFunding ? ["Funding paid"] : []),
    ...(showsImpact ? IMPACT_HEAD : []),
    "All costs",
    "Correlation",
    ...(showsReruns ? WITHOUT_HEAD.map((name) => `${name} without it`) : []),
  ];
  const rows = members.map((member) => [
    member.name,
    signed(moneyText(member.profit)),
    signed(percentText(member.return)),
    percentText(member.weight),
    ...(hasTransfers ? [signed(moneyText(member.transferred))] : []),
    percentText(member.drawdown),
    numberText(member.sharpe),
    numberText(member.trades, 0),
    moneyText(member.fees),
    ...(hasFunding ? [moneyText(member.funding)] : []),
    ...(showsImpact ? impactCells(member, moneyText) : []),
    moneyText(member.costs),
    numberText(member.correlation),
    ...(showsReruns ? withoutCells(member) : []),
  ]);
  return tableOf(head, rows);
}

export function membersRemark(members: readonly MemberResult[], currency: string): string {
  const reruns = hasReruns(members) ? "; “without it” is the swarm with that weight at 0" : "";
  return `${currency}; correlation of daily returns with the other members${reruns}`;
}

/** What 100 has grown to in each member and in the swarm. Beyond the colours, the smaller members are grey. */
export function membersChart(record: TrackRecord, members: readonly MemberTrack[], clock: ReportClock): string {
  const { daily, startingCash } = record;
  const step = Math.ceil(daily.timeMs.length / POINTS_MAX);
  const shown = (values: readonly number[]): number[] =>
    values.filter((_, day) => day % step === 0 || day === values.length - 1);
  const timeMs = shown(daily.timeMs);
  const swarm = {
    name: "the swarm",
    colour: "var(--ink)",
    values: shown(daily.equity).map((equity) => (100 * equity) / startingCash),
  };
  const curves = members
    .filter((member) => hadCapital(member))
    .toSorted((a, b) => b.weight - a.weight)
    .map(({ name, growth }, at) => ({
      name,
      colour: COLOURS.at(at) ?? "var(--market)",
      values: shown(growth).map((each) => 100 * each),
    }));
  const all = [...curves, swarm];
  const scale = scaleOf(
    all.flatMap(({ values }) => [Math.min(...values), Math.max(...values)]),
    5,
  );
  const shapes = all.map((curve) => {
    const points = curve.values.map((value, point) => `${x(record, timeMs[point])},${scale.y(value).toFixed(1)}`);
    const style = `color:${curve.colour};stroke-width:${curve === swarm ? 2.2 : 1.2}`;
    return `<polyline style="${style}" points="${points.join(" ")}"><title>${escapeHtml(curve.name)}</title></polyline>`;
  });

  const named = [swarm, ...curves.slice(0, COLOURS.length)];
  const textAt = (point: number): string => {
    const figures = named.map(({ name, values }) => `${name} ${numberText(values[point], 1)}`);
    return escapeHtml(`${clock.closing(timeMs[point])}: ${figures.join(", ")}`);
  };
  const legend = [
    ...named.map(({ name, colour }) => `<span><span style="color:${colour}">━</span> ${escapeHtml(name)}</span>`),
    ...(curves.length > COLOURS.length ? [`<span>━ ${curves.length - COLOURS.length} more</span>`] : []),
    ...(scale.isLog ? ["<span>log scale</span>"] : []),
  ];
  return `<figure class="weights" data-readouts="${readoutsOf(record, textAt, timeMs)}"><figcaption>${legend.join("")}<output></output></figcaption>
<div class="plot">${plot(scale, { name: "Members", shapes: shapes.join("") })}</div>${timeAxis(record, clock)}</figure>`;
}

function hasReruns(members: readonly MemberResult[]): boolean {
  return members.some(({ without }) => without !== null);
}

function hasImpact(members: readonly MemberResult[]): boolean {
  return members.some(({ impact }) => impact !== undefined);
}

function impactCells({ impact = 0, impactOfOthers = 0 }: MemberResult, money: (amount: number) => string): string[] {
  return [money(impact), money(impactOfOthers)];
}

function withoutCells({ without }: MemberResult): string[] {
  if (without === null) return WITHOUT_HEAD.map(() => "-");
  return [signed(percentText(without.return)), percentText(without.drawdown), numberText(without.sharpe)];
}

/** Names on the left and figures on the right, two spaces apart if there is room. */
function fitted(rows: Rows): string[] {
  const widths = rows[0].map((_, column) => Math.max(...rows.map((row) => row[column].length)));
  const padded = rows.map((row) =>
    row.map((cell, column) => (column === 0 ? cell.padEnd(widths[0]) : cell.padStart(widths[column]))),
  );
  const gap = (INDENT + padded[0].join("  ")).length <= COLUMNS ? "  " : " ";
  return padded.map((row) => INDENT + row.join(gap));
}

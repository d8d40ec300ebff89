import { namesText } from "../../core/names-text.ts";
import { foreignFields, fractionOf, keysFor } from "../../model/instrument-description.ts";
import type {
  InstrumentDescription,
  InstrumentDescriptions,
  MarginAmount,
} from "../../model/instrument-description.ts";
import { reportsOf } from "./check-desks.ts";
import { marginedAssets } from "./described-instruments.ts";
import { liveBooksOf } from "./exchange-venues.ts";
import type { Finding } from "./finding.ts";
import type { Scenario } from "./schema.ts";
import { USUAL_EXCHANGES } from "../../connectors/connector.ts";

const BACKTESTS_ONLY = ["dividends", "inUniverse", "rollDays", "rollGaps"] as const;

/** Descriptions that cannot hold at their venues. */
export function checkDescribed(scenario: Scenario): Finding[] {
  const isDated = (scenario.date ?? scenario.recorded) !== undefined || liveBooksOf(scenario).length > 0;
  const findings = scenario.venues.flatMap(({ exchange, address, localChain, wallet, instruments }, v) =>
    instruments.flatMap(({ symbol, described }, i) => {
      if (described === undefined) return [];
      const ruler = exchange ?? (localChain && "a pool");
      // Of any other exchange, only its listing tells whether it has futures.
      const hasCoinsOnly =
        (localChain ?? wallet) !== undefined || (address === undefined && USUAL_EXCHANGES.includes(exchange ?? ""));
      const foreign = hasCoinsOnly ? foreignFields(described) : [];
      if ((localChain ?? wallet) !== undefined && described.fees !== undefined) foreign.push("fees");
      return [
        ...foreign.map((field) => `${field} cannot hold at ${ruler}, which has its own rules: leave it out`),
        ...problemsOf(described),
        ...(isDated || (described.firstDay ?? described.lastDay) === undefined
          ? []
          : ["firstDay and lastDay need the scenario's date, such as date: 2024-01-02"]),
      ].map((text) => ({ path: ["venues", v, "instruments", i], message: `${symbol}: ${text}` }));
    }),
  );
  return marginedAssets(scenario).size === 0 ? findings : [...findings, ...checkMarginDesks(scenario)];
}

/** What a scenario's descriptions say and its run does not do; a sentence each. */
export function describedWarnings({ instruments: layers = [], venues, agents }: Scenario): string[] {
  const all = venues.flatMap(({ instruments }) => instruments);
  const about = (has: (described: InstrumentDescription) => boolean, text: string): string[] => {
    const symbols = new Set(all.flatMap(({ symbol, described }) => (described && has(described) ? symbol : [])));
    return symbols.size === 0 ? [] : [`${namesText([...symbols])}: ${text}`];
  };
  const unused = (layers as readonly InstrumentDescriptions[]).flatMap((layer) => {
    const used = new Set(all.flatMap(({ symbol }) => keysFor(layer, symbol)));
    return Object.keys(layer).filter((key) => !used.has(key));
  });
  const dayOf = ({ timeZone = "UTC", dayEnds = "00:00" }: InstrumentDescription = {}): string =>
    `${dayEnds} in ${timeZone}`;
  const deskDay = dayOf(all[0].described);
  const deskless = agents.filter(({ desk }) => desk === undefined).map(({ name }) => name);
  return [
    ...(unused.length === 0 ? [] : [`${namesText(unused)}: described, but not traded here`]),
    ...about(
      ({ splits }) => splits !== undefined,
      "a desk closes its positions before each split, and does not adjust its bars",
    ),
    ...BACKTESTS_ONLY.flatMap((field) =>
      about((each) => each[field] !== undefined, `only a backtest applies ${field}`),
    ),
    ...about(
      ({ band }) => band !== undefined && venues.every(({ exchange }) => exchange === undefined),
      "band holds at an exchange only; a simulated venue takes bandPercent",
    ),
    ...about((each) => dayOf(each) !== deskDay, `daily losses count from ${deskDay}, as for ${all[0].symbol}`),
    ...about(
      ({ margin, firstDay }) => deskless.length > 0 && (margin ?? firstDay) !== undefined,
      `margin and firstDay hold on a desk only, and so not for ${namesText(deskless)}`,
    ),
  ];
}

function problemsOf(described: InstrumentDescription): string[] {
  const { margin: { initial = "100%", maintenance } = {}, fees = {}, firstDay = "", lastDay = "9" } = described;
  const problems: string[] = [];
  const sizeOf = (amount: MarginAmount): number => (typeof amount === "number" ? amount : fractionOf(amount));
  if (maintenance !== undefined && (typeof maintenance !== typeof initial || sizeOf(maintenance) > sizeOf(initial)))
    problems.push(
      `margin.maintenance: expected less than margin.initial, and in the same unit, found ${maintenance} and ${initial}`,
    );
  if (fractionOf(fees.makerRate ?? 0) + fractionOf(fees.rate ?? 0) < 0)
    problems.push(`fees.makerRate: expected a rebate of at most fees.rate, found ${fees.makerRate}`);
  if (Math.max(fees.perContract ?? fees.perShare ?? 0, fees.perOrder ?? 0, fees.minimum ?? 0) > 1e6)
    problems.push("fees: expected amounts of at most 1000000");
  if (described.lastTime !== undefined && described.lastDay === undefined) problems.push("lastTime needs a lastDay");
  if (firstDay > lastDay) problems.push(`lastDay: expected ${firstDay} or later, found ${lastDay}`);
  return problems;
}

function checkMarginDesks(scenario: Scenario): Finding[] {
  return [
    ...scenario.desks.flatMap((desk, d) => {
      const asset = reportsOf(scenario, desk);
      const message = `expected some ${asset}, which covers its margins`;
      return Number(desk.cash[asset]) > 0 ? [] : { path: ["desks", d, "cash"], message };
    }),
    ...scenario.agents.flatMap(({ leverage = 1 }, a) => {
      const message = "expected at most 1 beside futures or margins: give the instrument a margin.initial, such as 25%";
      return leverage > 1 ? { path: ["agents", a, "leverage"], message } : [];
    }),
  ];
}

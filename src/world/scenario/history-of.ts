import type { History } from "../../agents/ai/history.ts";
import { disguiseOf, withAliases } from "../../agents/ai/history.ts";
import { traderSettingsOf } from "./ai-trader-schema.ts";
import type { Finding } from "./finding.ts";
import type { Scenario } from "./schema.ts";

/** Undefined for a simulated or a live market, which has no past to remember. */
export function historyOf({ recorded, seed, venues }: Scenario): History | undefined {
  if (recorded === undefined) return undefined;
  const { startsAt, speed, anonymised } = recorded;
  if (anonymised !== true) return { startsAt, speed, disguise: undefined };
  const instruments = venues.flatMap((venue) => venue.instruments);
  const disguise = disguiseOf(seed, {
    SYM: instruments.map(({ symbol }) => symbol),
    CCY: instruments.map(({ quote }) => quote),
    ASSET: instruments.map(({ base }) => base),
    VENUE: venues.map(({ name }) => name),
  });
  return { startsAt, speed, disguise };
}

/** Finds text that would reach a model undisguised in an anonymised run. */
export function checkAnonymised(scenario: Scenario): Finding[] {
  const disguise = historyOf(scenario)?.disguise;
  if (disguise === undefined) return [];
  return scenario.population.flatMap((spec, index) => {
    const settings = traderSettingsOf(spec);
    if (settings === undefined) return [];
    const at = (key: string, message: string): Finding => ({ path: ["population", index, "parameters", key], message });
    const revealing = (key: string, texts: readonly string[]): Finding[] =>
      texts
        .filter((text) => withAliases(text, disguise) !== text)
        .map((text) =>
          at(key, `expected no symbol, asset or venue in an anonymised run, found ${JSON.stringify(text)}`),
        );
    return [
      ...(settings.news.topics.length > 0 ? [at("news", "expected no topics: news cannot be anonymised")] : []),
      ...revealing("signals", settings.signals),
      ...revealing(
        "leases",
        settings.leases.flatMap(({ group, parameter, meaning }) => [group, parameter, meaning]),
      ),
    ];
  });
}

/** A desk reads the user's own data by its clock, so that clock must keep the recording's true time. */
export function checkOwnDataClock({ recorded, desks }: Scenario): Finding[] {
  if (recorded === undefined || (recorded.speed === 1 && recorded.anonymised !== true)) return [];
  const message =
    recorded.speed === 1
      ? "its rows cannot be matched to an anonymised recording: use backtest --anonymise on candles"
      : `its rows cannot be matched to a recording at another speed: expected recorded.speed 1, found ${recorded.speed}`;
  return desks.flatMap(({ extraData = [] }, index) =>
    extraData.length === 0 ? [] : [{ path: ["desks", index, "extraData"], message }],
  );
}

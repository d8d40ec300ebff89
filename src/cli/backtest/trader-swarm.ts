// A swarm with AI traders takes the path of one trader: one plan, one cache of answers and one cap.
import { basename } from "node:path";
import { AsOfColumn } from "../../agents/own-data/as-of-column.ts";
import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { type BacktestInputs, loadInputs } from "../../backtest/inputs/backtest-inputs.ts";
import { codeFiles } from "../../backtest/replay/backtest-manifest.ts";
import type { BacktestOptions } from "../../backtest/run-backtest.ts";
import { type FittedTrader, settingsOf } from "../../backtest/settings.ts";
import { memberOptions } from "../../backtest/swarm/member-options.ts";
import { tradedSeries, traderBarMs } from "../../backtest/trader/fit-trader.ts";
import { readTrader } from "../../backtest/trader/read-trader.ts";
import { withSharesNamed } from "../../desk/model/limits.ts";
import { type Member, payingMembers } from "../../loading/inputs/swarm-file.ts";
import { ofMember } from "../../loading/inputs/swarm-module.ts";
import { warningsOf } from "./backtest-command.ts";
import { requestOfFlags } from "./backtest-options.ts";
import { capsOf, type Entrant, entrantOf, type TraderFlags, type TraderPlan } from "./trader-plan.ts";
import { modelsOf, usualTokensMax } from "../../backtest/advice/advice-session.ts";
import { advisersOf, pricedServicesOf, refuseModelOptions } from "../../backtest/advice/advised.ts";
import { adviceSettingsOf } from "../../loading/inputs/advice-options.ts";
import { adviceRequestOf } from "./advice-flags.ts";

/** Reads and checks everything before anything is paid. @throws {UserError} */
export async function planSwarmTraders(file: string, flags: TraderFlags): Promise<TraderPlan> {
  const { sources, settings, swarm } = await requestOfFlags(file, flags);
  assert(swarm !== undefined, "the file is a swarm's");
  if ((flags.trader ?? flags.against ?? flags.anonymise) !== undefined)
    throw new UserError("--trader, --against and --anonymise need an AI trader alone, found a swarm");
  const loaded = await withConsole("stderr", () => loadInputs(sources));
  const inputs = { ...loaded, warnings: warningsOf(loaded, codeFiles(file), swarm) };
  const planned = memberOptions({ ...settings, ...inputs });
  const fitted = payingMembers(swarm).map((member) => {
    try {
      return fit(member, planned[swarm.members.indexOf(member)].options, { inputs, flags });
    } catch (error) {
      throw ofMember(member.name, error);
    }
  });

  const entrants = fitted.map(({ entrant }) => entrant);
  const traders = Object.fromEntries(fitted.map(({ trader }) => [trader.name, trader]));
  const request = adviceRequestOf(flags);
  const hasAdvisers = advisersOf(inputs.agent).length > 0;
  const hasPriced = pricedServicesOf(inputs.agent).length > 0;
  const advice = hasAdvisers || hasPriced ? adviceSettingsOf(request) : undefined;
  if (!hasAdvisers)
    refuseModelOptions(inputs.name, { model: request.model, modelBudget: request.modelBudget }, hasPriced);
  const models = advice === undefined ? [] : modelsOf(inputs, advice, request);
  const { usdMax, tokensMax } = capsOf(entrants, flags);
  return {
    sources,
    inputs,
    settings: { ...settings, traders, ...(advice && { advice }) },
    entrants: [joined(inputs.name, entrants)],
    paysAdvisers: models.length > 0,
    runs: flags.repeat ?? 1,
    asksAnew: flags.cache === false,
    usdMax,
    tokensMax: flags.maxTokens ?? Math.min(tokensMax, usualTokensMax(models)),
  };
}

function fit(
  { name, file, parameters }: Member,
  own: BacktestOptions,
  { inputs, flags }: { readonly inputs: BacktestInputs; readonly flags: TraderFlags },
): { entrant: Entrant; trader: FittedTrader } {
  const read = readTrader(file, { name: undefined, changes: parameters });
  const [bars, ...others] = [inputs.bars, ...inputs.others].filter(
    ({ symbol }) => own.untraded?.includes(symbol) !== true,
  );
  // The trader is opened on trial without the members that it reads.
  const ownInputs = { ...inputs, agent: own.agent, bars, others, plottedColumn: (): AsOfColumn => new AsOfColumn() };
  const intervalMs = traderBarMs(read.settings, tradedSeries(ownInputs), own.intervalMs);
  const settings = { ...settingsOf(own), intervalMs, limits: { ...withSharesNamed(read.limits), ...own.limits } };
  const entrant = entrantOf(
    { ...read, name, label: basename(file), isAnonymised: false },
    { inputs: ownInputs, settings, flags },
  );
  return { entrant, trader: { ...entrant.trader, intervalMs, limits: read.limits } };
}

/** The swarm as one entrant. Its `trader` is one that costs money, if any does. */
function joined(name: string, entrants: readonly Entrant[]): Entrant {
  const paid = entrants.find(({ trader }) => trader.settings.model.provider !== "standIn") ?? entrants[0];
  const costs = entrants.map(({ expected }) => expected.usd);
  return {
    trader: { ...paid.trader, name },
    label: name,
    expected: {
      decisions: summedRange(entrants.map(({ expected }) => expected.decisions)),
      usd: costs.every((range) => range !== null) ? summedRange(costs) : null,
    },
    rows: entrants.flatMap(({ trader, rows }) => rows.map(([row, text]) => [`${row} (${trader.name})`, text] as const)),
  };
}

function summedRange(ranges: readonly (readonly number[])[]): number[] {
  return [Math.min, Math.max].map((endOf) => ranges.reduce((sum, range) => sum + endOf(...range), 0));
}

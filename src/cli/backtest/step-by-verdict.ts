// Chooses the `Next:` line of a backtest and of a stress test.
import type { BacktestData } from "../../backtest/inputs/backtest-data.ts";
import { checkRequest } from "../../backtest/luck/luck-request.ts";
import { type Luck, lackOfHistory, LUCK_DAYS_MIN } from "../../backtest/luck/luck.ts";
import { REPEAT } from "../../backtest/repeat/one-run.ts";
import { bareSymbolOf } from "../../backtest/venues/venue-names.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { joinedPair } from "../../core/symbol-spelling.ts";
import { numberParameters } from "../../loading/code/number-parameters.ts";
import { isTrader } from "../../loading/inputs/swarm-file.ts";
import { swarmOf } from "../../loading/inputs/swarm-module.ts";
import { daysOf, netProfit } from "../../results/performance/performance.ts";
import type { Results } from "../../results/performance/results.ts";
import type { Finding } from "../../model/finding.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { arePairsOfCoins, carryDownloadArgs, downloadArgs, nextStep } from "../shell/next-step.ts";
import type { BacktestFlags } from "./backtest-options.ts";
import { CONFIRM_COST } from "./luck-options.ts";
import { stepToPaper, type Tested } from "./steps-after.ts";

/** The options of `backtest` that the next command has no use for. */
const BACKTEST_ONLY = /^--(?:dashboard|port|compare|against|repeat|luck|all-histories|check|no-check|no-cache)(?:=|$)/;
const LUCK_HISTORIES = "99";
/** Fewer give no verdict. */
const LUCK_HISTORIES_MIN = 19;
/** A sweep's choice is tested on a quarter of a year, after a year of training. */
const WALK_FORWARD = { windows: "365:90", daysMin: 730 };
const USUAL_SYMBOL = "BTCUSDT";

export interface Judged extends Tested {
  /** The strategy's file, or the swarm's. */
  readonly file: string;
  /** The files as the user has listed them. */
  readonly named: readonly string[];
  readonly args: readonly string[];
  readonly options: BacktestFlags;
  readonly results: Results;
  readonly luck: Luck | undefined;
}

/**
 * Made-up prices lead to real ones. On those, a loss or a failed luck test leads to a sweep, a profit to the luck test,
 * and a passed one to paper.
 * @returns undefined where no command helps, as after a look ahead
 */
export function stepByVerdict(judged: Judged): string | undefined {
  const { record, results, luck, named, options } = judged;
  if (record.madeUp !== undefined) return stepToRealData(judged.inputs);
  const critical = results.findings.filter(({ severity }) => severity === "critical");
  if (record.fills.length === 0 || critical.some(({ check }) => check !== "profit")) return undefined;
  // Neither paper nor a test of one run says much while the model's dice decide the result.
  if (results.findings.some(({ check, severity }) => check === REPEAT && severity === "warning")) return undefined;
  const isLuckTested = luck !== undefined && hasTellingCount(luck);
  if (critical.length > 0 || (isLuckTested && mayBeLuck(luck))) return stepToSweep(judged);
  // What endangers a hedged pair is a rally that liquidates its short leg.
  if (results.carry !== undefined && record.shortMargins !== undefined && !record.hasTicks)
    return nextStep(["stress", ...sharedArgs(judged)]);
  if (!isLuckTested && canTestLuck(judged)) {
    // After other variants the test gives no verdict, and would stop before its count says anything.
    const needsCount = luck?.doubts !== undefined || (results.record.trials?.sharpes.length ?? 1) > 1;
    return nextStep([
      "backtest",
      ...sharedArgs(judged),
      "--luck",
      LUCK_HISTORIES,
      ...(needsCount ? ["--all-histories"] : []),
    ]);
  }
  return stepToPaper(named, judged, options);
}

/** Only a profit on real prices, which no shock has broken, leads to paper. */
export function stepAfterStress(
  tested: Tested & Pick<Judged, "named" | "options">,
  findings: readonly Finding[],
): string | undefined {
  if (tested.record.madeUp !== undefined) return stepToRealData(tested.inputs);
  const holds = netProfit(tested.record) > 0 && findings.every(({ severity }) => severity !== "critical");
  return holds ? stepToPaper(tested.named, tested, tested.options) : undefined;
}

/** Its files and options, for another command on the same data. */
function sharedArgs({ args, named }: Judged): string[] {
  return args.filter((word, at) => {
    const isValue = !word.startsWith("-") && !named.includes(word);
    return at > 0 && !BACKTEST_ONLY.test(isValue ? args[at - 1] : word);
  });
}

export function stepToRealData({ bars, others, book, funding }: BacktestData): string {
  const series = [bars, ...others];
  const symbols = [...new Set(series.map((each) => joinedPair(bareSymbolOf(each))))];
  const areCoins = arePairsOfCoins(symbols);
  if (!areCoins && symbols.length > 1)
    return "Next, give --data your own files of real prices. tradeswarm data download fetches those of coins.";
  const coins = areCoins ? symbols : [USUAL_SYMBOL];
  if (book !== undefined) return nextStep(["record", "binance-usdm", ...coins, "--duration", "10m"]);
  const intervalMs = Math.min(bars.intervalMs, DAY_MS) || undefined;
  return nextStep((funding === undefined ? downloadArgs : carryDownloadArgs)(coins, intervalMs));
}

function hasTellingCount({ verdict, histories }: Luck): boolean {
  return verdict !== "cannot tell" || histories >= LUCK_HISTORIES_MIN;
}

/** Where a premise of the test fails, its count still decides: paper is a test on unseen data. */
function mayBeLuck({ verdict, asGood, histories }: Luck): boolean {
  return verdict === "cannot tell" ? asGood * LUCK_HISTORIES_MIN > histories : verdict !== "beats luck";
}

function canTestLuck({ file, inputs, record }: Judged): boolean {
  try {
    checkRequest({ luck: Number(LUCK_HISTORIES) }, { file, inputs, runs: 1, option: CONFIRM_COST });
  } catch (error) {
    if (error instanceof UserError) return false;
    throw error;
  }
  return lackOfHistory(record, record.barMs, LUCK_DAYS_MIN) === undefined;
}

/** Varies the first parameter that has a number and that `--set` leaves free. Undefined if there is none. */
function stepToSweep(judged: Judged): string | undefined {
  const { file, inputs, record, options } = judged;
  // Each variant would pay the advisers' model again.
  if (inputs.askModel !== undefined) return undefined;
  const members = swarmOf(inputs.agent)?.swarm.members;
  if (members?.some((member) => isTrader(member)) === true) return undefined;
  const owners = members?.filter(({ weight }) => weight > 0) ?? [{ name: undefined, file, parameters: {} }];
  const given = new Set(options.set.map((pair) => pair.split("=")[0]));
  for (const owner of owners) {
    for (const [own, fallback] of numberParameters(owner.file, boundedFile(owner.file, BytesMax.text).toString())) {
      const name = owner.name === undefined ? own : `${owner.name}.${own}`;
      const values = valuesAround(fallback);
      if (given.has(name) || own in owner.parameters || values.length < 2) continue;
      const walk = daysOf(record) >= WALK_FORWARD.daysMin ? ["--walk-forward", WALK_FORWARD.windows] : [];
      return nextStep(["sweep", ...sharedArgs(judged), "--vary", `${name}=${values.join(",")}`, ...walk]);
    }
  }
  return undefined;
}

/** A whole number stays whole, and a share stays below 1. */
function valuesAround(value: number): number[] {
  const scaled = [0.6, 0.8, 1, 1.2, 1.4].map((factor) => factor * value);
  const values = scaled.map((each) => (Number.isInteger(value) ? Math.round(each) : Number(each.toPrecision(3))));
  return [...new Set(values.filter((each) => value >= 1 || each < 1))];
}

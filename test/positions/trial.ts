// Plays cases in simulated time, and shrinks those that fail.
import { inspect } from "node:util";
import { Unspecified, Violation } from "./judge/evidence.ts";
import type { Case, Step } from "./judge/steps.ts";
import { LASTING_MS, Player } from "./player.ts";
import { RandomSharing } from "./random-sharing.ts";
import type { Vocabulary } from "./random-steps.ts";
import { RandomSteps } from "./random-steps.ts";
import { demandSameInBacktest } from "./same-in-backtest.ts";
import { SimulatedStage } from "./simulated-stage.ts";
import { checkNetProfits } from "./net-profits.ts";

const STEPS = 16;
const SHARED_STEPS = 30;
const EXCHANGES: readonly Omit<Case, "steps">[] = [
  { venue: "spot" },
  { venue: "contracts" },
  { venue: "broker" },
  { venue: "spot", linksOrders: true },
];
/** Fields without which a step is still one. */
const OPTIONAL = new Set(
  "linksOrders cancelsExcess lagsQuotes trouble blockedUntil exits expireAfter stopPrice stopLoss profitPrice takeProfit afterFees targets thenStop trail trailAfter holdMax lasts postOnly selfTradePrevention reduceOnly at ETHUSDT BNBUSDT".split(
    " ",
  ),
);

/** What it takes to shrink and to print a case of any kind. */
export interface Failure<Played extends { readonly steps: readonly object[] }> {
  /** Up to the step that failed. */
  readonly played: Played;
  readonly violation: Violation | undefined;
  /** By desk: chat messages, alerts and refusals. */
  readonly said: readonly string[][];
}

export interface Outcome extends Failure<Case> {
  /** Steps that the judge did not allow, or could not judge. */
  readonly unjudged: number;
  /** Why each trade was made. */
  readonly reasons: readonly string[];
  readonly probes: number;
}

export function exchangeOf(seed: number): Omit<Case, "steps"> {
  return { ...EXCHANGES[seed % EXCHANGES.length], lagsQuotes: seed % 3 === 0 };
}

export function trySeed(seed: number, vocabulary: Vocabulary = {}): Promise<Outcome> {
  const random = new RandomSteps(seed, vocabulary);
  return trial({ ...exchangeOf(seed), comparesProfits: seed % 5 < 2 }, STEPS, (_, { judge }) =>
    random.next(judge.positions),
  );
}

/** Two desks and an owner on one spot account. In the end both strategies must be able to trade. */
export function trySharedSeed(seed: number, vocabulary: Vocabulary = {}): Promise<Outcome> {
  const random = new RandomSharing(seed, vocabulary);
  const exchange = {
    venue: "spot",
    secondDesk: seed % 5 < 3 ? "allCoins" : "oneCoin",
    linksOrders: seed % 2 === 0,
    lagsQuotes: seed % 3 === 0,
    comparesProfits: seed % 4 === 1,
  } as const;
  return trial(exchange, SHARED_STEPS + 1, (index, player) =>
    index < SHARED_STEPS ? random.next(player) : { probe: true },
  );
}

export function tryCase({ steps, ...exchange }: Case): Promise<Outcome> {
  return trial(exchange, steps.length, (index) => steps[index]);
}

/** Leaves out steps, calls and fields for as long as the same rule is broken. */
export async function shrink<Played extends { readonly steps: readonly object[] }>(
  failure: Failure<Played>,
  tryAgain: (played: Played) => Promise<Failure<Played>>,
): Promise<Failure<Played>> {
  for (const candidate of smaller(failure.played)) {
    const outcome = await tryAgain(candidate as Played);
    if (outcome.violation?.rule === failure.violation?.rule) return shrink(outcome, tryAgain);
  }
  return failure;
}

/** The broken rule, and the case as it is written in a test. */
export function failureText({
  played: { steps, ...exchange },
  violation,
  said,
}: Failure<{ steps: readonly object[] }>): string {
  const text = (value: object): string => inspect(value, { depth: null, breakLength: Infinity, compact: true });
  return [
    violation?.message,
    Object.keys(exchange).length === 0 ? "{ steps: [" : `${text(exchange).slice(0, -2)}, steps: [`,
    ...steps.map((step) => `  ${text(step)},`),
    "] }",
    ...said.flatMap((lines, desk) =>
      lines
        .filter((line) => !line.startsWith("LIVE"))
        .slice(-3)
        .map((line) => `desk ${desk}: ${line}`),
    ),
  ].join("\n");
}

/** @param stepAt gives each step once the one before it has settled */
export async function trial(
  exchange: Omit<Case, "steps">,
  count: number,
  stepAt: (index: number, player: Player) => Step,
): Promise<Outcome> {
  const stage = new SimulatedStage(exchange);
  const player = await Player.open(stage, exchange.venue);
  const steps: Step[] = [];
  let judged = 0;
  let violation = await violationOf(async () => {
    for (let index = 0; index < count; index++) {
      steps.push(stepAt(index, player));
      if (await player.play(steps[index])) judged++;
    }
    await player.play({ waitMs: LASTING_MS });
    if (exchange.comparesProfits === true) for (const desk of stage.desks) await checkNetProfits(desk);
  });
  stage.close();
  for (const played of player.comparable)
    violation ??= await violationOf(() => demandSameInBacktest(played, exchange.venue, stage.barMs));
  const reasons = player.judges
    .flatMap(({ positions }) => Object.values(positions))
    .flatMap((position) => position.reasons);
  return {
    played: { ...exchange, steps },
    violation,
    unjudged: count - judged,
    reasons,
    probes: player.probes,
    said: stage.desks.map(({ said }) => said),
  };
}

export async function violationOf(run: () => Promise<void> | void): Promise<Violation | undefined> {
  try {
    await run();
  } catch (error) {
    if (error instanceof Violation) return error;
    if (!(error instanceof Unspecified)) return new Violation("nothing throws", inspect(error));
  }
  return undefined;
}

/** Copies of a value that each lack one part. */
function* smaller(value: unknown, field = ""): Generator {
  if (Array.isArray(value)) {
    if ((field === "steps" || field === "acts" || field === "calls") && value.length > 1)
      for (let count = value.length >> 1; count > 0; count >>= 1)
        for (let index = 0; index < value.length; index += count) yield value.toSpliced(index, count);
    for (const [index, item] of value.entries()) for (const less of smaller(item)) yield value.with(index, less);
  } else if (typeof value === "object" && value !== null) {
    const entries = Object.entries(value);
    for (const [key, item] of entries) {
      const isNeeded =
        entries.length === 1 ||
        (key === "trail" && "trailAfter" in value) ||
        (key === "takeProfit" && "afterFees" in value);
      if (OPTIONAL.has(key) && !isNeeded) yield Object.fromEntries(entries.filter(([other]) => other !== key));
      for (const less of smaller(item, key)) yield { ...value, [key]: less };
    }
  }
}

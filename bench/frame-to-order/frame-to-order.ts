import { setTimeout as sleep } from "node:timers/promises";
import type { BenchRow } from "../row.ts";
import { openField, type Player } from "./field.ts";
import type { Product } from "./front.ts";
import { type Figures, figuresOf } from "./stopwatch.ts";
import { bareClient, desk, nautilusTrader, type Subject } from "./subjects.ts";

/** At 190 quotes a second, about 20 orders a second. */
const QUOTES_AN_ORDER = 10;
const ORDERS_A_TURN = 5;
/** About 40 orders a second, which is within a desk's default limit. */
const QUOTES_A_WARMING_ORDER = 5;
const APART_MS = 2_000;
/** Of the market before an order that stands alone. */
const QUOTES_A_LONE_ORDER = 40;

/** Numbers of orders are for each subject. */
export interface Race {
  /** Ratios are to the first. */
  readonly subjects: readonly Subject[];
  readonly product: Product;
  /** The first orders after the start, which are seconds apart. */
  readonly loneOrders: number;
  readonly warmingOrders: number;
  /** For how long the subjects take turns after that. */
  readonly seconds: number;
  /** Sees each subject before it is stopped. */
  readonly onEnd?: (player: Player) => void;
}

export interface Result {
  readonly name: string;
  readonly steady: Figures;
  readonly lone: Figures;
}

/** From a Binance frame to its order on the wire, on loopback. It needs a TMPDIR on a disk. */
export async function benchFrameToOrder(say: (text: string) => void): Promise<BenchRow[]> {
  const peer = nautilusTrader();
  if (peer === undefined) say("left out: NautilusTrader, which python3 lacks");
  const subjects = [bareClient("http"), desk("plain"), desk("maker"), ...(peer === undefined ? [] : [peer])];
  return rowsOf(await race({ subjects, product: "usdm", loneOrders: 9, warmingOrders: 300, seconds: 32 }));
}

/** The subjects take short turns, so that other work on the machine hits them alike. */
export async function race({ subjects, product, loneOrders, warmingOrders, seconds, onEnd }: Race): Promise<Result[]> {
  await using stack = new AsyncDisposableStack();
  const players = await openField(subjects, product, stack);
  const takeFigures = (): Figures[] => players.map(({ front }) => figuresOf(front.stopwatch.reactions.splice(0)));
  await Promise.all(players.map((player) => player.awaitStart()));

  for (let order = 0; order < loneOrders; order++)
    for (const player of players)
      await Promise.all([player.ask(QUOTES_A_LONE_ORDER), sleep(APART_MS / players.length)]);
  const lone = takeFigures();

  await Promise.all(players.map((player) => askTimes(player, warmingOrders, QUOTES_A_WARMING_ORDER)));
  takeFigures();

  for (const untilMs = performance.now() + 1_000 * seconds; performance.now() < untilMs;)
    for (const player of players) await askTimes(player, ORDERS_A_TURN, QUOTES_AN_ORDER);
  const steady = takeFigures();
  for (const player of players) onEnd?.(player);
  return subjects.map(({ name }, place) => ({ name, steady: steady[place], lone: lone[place] }));
}

async function askTimes(player: Player, orders: number, quotes: number): Promise<void> {
  for (let order = 0; order < orders; order++) await player.ask(quotes);
}

function rowsOf(results: readonly Result[]): BenchRow[] {
  const [first] = results;
  const phases = [
    ["steady", "20 orders a second"],
    ["lone", `orders ${APART_MS / 1_000} s apart`],
  ] as const;
  return phases.flatMap(([phase, pace]) =>
    (["median", "p99"] as const).flatMap((figure) =>
      results.map((result): BenchRow => {
        const { samples, ways, [figure]: ms } = result[phase];
        return {
          bench: `frame to order, ${pace}`,
          case: `${figure} of ${samples}: ${result.name}${figure === "median" ? ` (${ways})` : ""}`,
          value: ms,
          unit: "ms",
          ...(result !== first && { ratio: ms / first[phase][figure], against: `the time of the ${first.name}` }),
        };
      }),
    ),
  );
}

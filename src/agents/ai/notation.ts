import type { DecimalGrid } from "../../core/decimal.ts";
import { DecimalError, decimalGrid, formatOnGrid, parseOnGrid } from "../../core/decimal.ts";
import { formatTimeOfDay } from "../../core/duration.ts";
import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import { NS_PER_DAY, NS_PER_MILLISECOND } from "../../core/units.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import type { Asset } from "../../model/listing.ts";
import type { Market } from "../market.ts";
import { invalid } from "./refusal.ts";
import type { History } from "./history.ts";
import { withAliases } from "./history.ts";
import type { RunFacts } from "./settings.ts";
import { isoTimeAfter } from "../../core/iso-time.ts";

/** Translates between the desk's integers and what a model reads and writes. Every name, number and time passes here. */
export class Notation {
  readonly currency: string;
  readonly #markets: readonly Market[];
  readonly #money: DecimalGrid;
  readonly #startNs: Nanos;
  readonly #history: History | undefined;
  readonly #aliases: ReadonlyMap<string, string>;

  constructor(markets: readonly Market[], { code, decimals }: Asset, { startNs, history }: RunFacts) {
    this.#history = history;
    this.#aliases = new Map(history?.disguise?.names);
    this.currency = this.#aliases.get(code) ?? code;
    this.#markets = markets;
    this.#money = { text: "", stepUnits: 1, scale: decimals };
    this.#startNs = startNs;
  }

  get symbols(): readonly string[] {
    return this.#markets.map((market) => this.symbol(market));
  }

  symbol(market: Market): string {
    return this.#aliases.get(market.symbol) ?? market.symbol;
  }

  /** Text from the scenario, such as the mission. */
  prose(text: string): string {
    const disguise = this.#history?.disguise;
    return disguise === undefined ? text : withAliases(text, disguise);
  }

  /** @param symbol one of `symbols` */
  market(symbol: string): Market {
    return this.#markets[this.symbols.indexOf(symbol)];
  }

  /** @returns null for an empty side or a missing price, which a model must not read as 0 */
  price(market: Market, ticks: Ticks | undefined): string | null {
    return ticks === undefined || !(ticks > 0) ? null : this.distance(market, ticks);
  }

  /** A difference of prices. Averages get two more digits than the tick has. */
  distance(market: Market, ticks: number): string {
    const tick = this.#tick(market);
    if (Number.isInteger(ticks)) return formatOnGrid(ticks, tick);
    return formatOnGrid(Math.round(100 * ticks), { ...tick, scale: tick.scale + 2 });
  }

  quantity(market: Market, lots: Lots): string {
    return formatOnGrid(Math.min(lots, Number.MAX_SAFE_INTEGER), this.#lot(market));
  }

  /** Rounded down, so that a model never plans with more than there is. */
  money(units: Units): string | null {
    return Number.isFinite(units) ? formatOnGrid(BigInt(Math.floor(units)), this.#money) : null;
  }

  /** The date and time in UTC on a recording; else the run's day and the time of day. */
  time(atNs: Nanos): string {
    if (this.#history?.startsAt !== undefined) {
      const { startsAt, speed, disguise } = this.#history;
      const shiftMs = (disguise?.shiftDays ?? 0) * (NS_PER_DAY / NS_PER_MILLISECOND);
      return isoTimeAfter(startsAt, shiftMs + Math.floor((atNs * speed) / NS_PER_MILLISECOND));
    }
    const ns = this.#startNs + atNs;
    return `day ${1 + Math.floor(ns / NS_PER_DAY)} ${formatTimeOfDay(ns % NS_PER_DAY, 3)}`;
  }

  /** @throws {Refusal} naming the field */
  ticks(market: Market, field: string, text: string): Ticks {
    return steps(field, text, { grid: this.#tick(market), min: 1, max: PRICE_TICKS_MAX });
  }

  /** @throws {Refusal} naming the field */
  lots(market: Market, field: string, text: string): Lots {
    const { instrument } = market;
    return steps(field, text, { grid: this.#lot(market), min: instrument.qtyLotsMin, max: instrument.qtyLotsMax });
  }

  /** A disguise scales the grids and keeps the counts of ticks and lots, so nothing is rounded in either direction. */
  #tick({ instrument: { tick } }: Market): DecimalGrid {
    const divisor = this.#history?.disguise?.divisor;
    if (divisor === undefined) return tick;
    return decimalGrid(formatOnGrid(1000 / divisor, { ...tick, scale: tick.scale + 3 }));
  }

  #lot({ instrument: { lot } }: Market): DecimalGrid {
    const divisor = this.#history?.disguise?.divisor;
    return divisor === undefined ? lot : decimalGrid(formatOnGrid(divisor, lot));
  }
}

/** A ratio in basis points, to two decimals; null if it is undefined. */
export function bps(ratio: number): number | null {
  return rounded(1e4 * ratio);
}

export function rounded(value: number | undefined): number | null {
  // Adding 0 turns -0 into 0.
  return value !== undefined && Number.isFinite(value) ? Math.round(100 * value) / 100 + 0 : null;
}

function steps(
  field: string,
  text: string,
  { grid, min, max }: { grid: DecimalGrid; min: number; max: number },
): number {
  try {
    const found = parseOnGrid(text, grid);
    if (found >= min && found <= max) return found;
  } catch (error) {
    if (!(error instanceof DecimalError)) throw error;
  }
  const range = `from ${formatOnGrid(min, grid)} to ${formatOnGrid(max, grid)}`;
  return invalid(
    "offGrid",
    `${field}: expected a multiple of ${grid.text} ${range}, found ${JSON.stringify(text.slice(0, 40))}.`,
  );
}

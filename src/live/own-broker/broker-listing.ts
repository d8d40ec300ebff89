import type { InstrumentFilters } from "../../connectors/connector.ts";
import { UserError } from "../../core/errors.ts";
import { fractionOf, type InstrumentDescription } from "../../model/instrument-description.ts";
import { checkInstruments } from "../../world/scenario/instruments-file.ts";
import { zoneOffsets } from "../../world/scenario/zone-offsets.ts";
import { TradingHours } from "../../world/trading-hours.ts";
import { askEach } from "../exchange-link/many-symbols.ts";
import { withBrokerTerms } from "../exchange-link/listed-terms.ts";
import { instrumentAnswer } from "./answers.ts";
import type { BrokerFile, BrokerSpec } from "./broker-file.ts";

/** A broker of shares keeps its cash in whole cents, whatever a price's decimals. */
const CENT = "0.01";

interface Listed {
  readonly filters: InstrumentFilters;
  readonly hours: TradingHours;
}

/** The rules and hours of a desk's symbols at a user's broker. */
export class BrokerListing {
  readonly #file: BrokerFile;
  readonly #typed: BrokerSpec["instruments"];
  /** A symbol that has left the listing stays, since its last fills still need it. */
  readonly #known = new Map<string, Listed>();

  constructor(file: BrokerFile, { instruments }: BrokerSpec) {
    this.#file = file;
    this.#typed = instruments;
  }

  get symbols(): string[] {
    return this.#typed.map(({ symbol }) => symbol);
  }

  async read(): Promise<InstrumentFilters[]> {
    const all = await askEach(this.symbols, (symbol) => this.#readOne(symbol));
    return all.flatMap((listed) => listed?.filters ?? []);
  }

  /** As last read. */
  async filtersOf(symbol: string): Promise<InstrumentFilters> {
    const listed = this.#known.get(symbol) ?? (await this.#readOne(symbol));
    const filters = listed?.filters ?? this.#typed.find((each) => each.symbol === symbol)?.lastListed;
    if (filters === undefined) throw this.#file.mistake(`instrument() does not know ${symbol}`);
    return filters;
  }

  async isWithinHours(symbol: string): Promise<boolean> {
    const listed = this.#known.get(symbol) ?? (await this.#readOne(symbol));
    const nowMs = this.#file.nowMs();
    return listed?.hours.hasPauses !== true || listed.hours.sessionAt(nowMs).startMs <= nowMs;
  }

  async #readOne(symbol: string): Promise<Listed | undefined> {
    const answer = await this.#file.ask("instrument", [symbol], instrumentAnswer);
    if (answer === undefined || answer === null) return undefined;
    const { currency, base = symbol, tick, lot, minQty, minNotional, ...terms } = answer;
    const described = this.#checked(symbol, terms);
    const { rate = 0, makerRate = rate } = described.fees ?? {};
    const fees =
      described.fees === undefined
        ? { feesAssumedFrom: this.#file.name }
        : { makerFee: fractionOf(makerRate).toFixed(6), takerFee: fractionOf(rate).toFixed(6) };
    const rules = { symbol, base, quote: currency, tick, lot, minQty, minNotional };
    const filters = { ...rules, ...fees, described, lacksTrades: true, ...(base === symbol && { cashStep: CENT }) };

    const stated = this.#typed.find((each) => each.symbol === symbol)?.described;
    const listed = { filters, hours: this.#hoursOf(withBrokerTerms(stated, described)) };
    this.#known.set(symbol, listed);
    return listed;
  }

  #checked(symbol: string, terms: object): InstrumentDescription {
    const given = Object.fromEntries(Object.entries(terms).filter(([, value]) => value !== undefined));
    try {
      return checkInstruments({ [symbol]: given }, "it")[symbol];
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      const problems = error.problems.map(({ path, message }) => `${path}: ${message}`);
      throw this.#file.mistake(`instrument(): ${problems.join("; ")}`);
    }
  }

  #hoursOf(described: InstrumentDescription): TradingHours {
    const { timeZone = "UTC" } = described;
    const offsets = zoneOffsets(timeZone);
    if (offsets !== undefined) return new TradingHours({ zones: { [timeZone]: offsets } }, described);
    throw this.#file.mistake(`instrument(): timeZone: expected a name such as America/New_York, found ${timeZone}`);
  }
}

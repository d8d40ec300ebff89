import { isDecimalText } from "../../core/decimal.ts";
import type { FixMessage } from "../../fix/message.ts";
import { MessageFault } from "../../fix/tags.ts";
import type { ExchangeSpec } from "../connector.ts";
import { FINEST_DECIMALS, finestText, nearestUnits } from "../remote/exchange-amounts.ts";
import { Tag } from "../../fix/trading-tags.ts";
import type { FixRoute } from "./fix-profile.ts";
import type { Tags } from "./fix-settings.ts";

const NAMING_TAGS = [Tag.securityId, Tag.symbol, Tag.securityType, Tag.maturityMonthYear];

/** How the other side writes instruments and their prices. */
export class FixSymbols {
  readonly #route: FixRoute;
  readonly #instruments: ExchangeSpec["instruments"];

  constructor(route: FixRoute, instruments: ExchangeSpec["instruments"]) {
    this.#route = route;
    this.#instruments = instruments;
  }

  tagsOf(symbol: string): Tags {
    return this.#route.symbols?.[symbol]?.tags ?? { [Tag.symbol]: symbol };
  }

  quoteOf(symbol: string): string {
    return this.#instruments.find((each) => each.symbol === symbol)?.quote ?? "";
  }

  /** @returns undefined if it is about none of the venue's instruments */
  symbolIn(message: FixMessage): string | undefined {
    return this.#instruments.find(({ symbol }) => {
      const tags = this.tagsOf(symbol);
      const named = NAMING_TAGS.filter((tag) => (tags[tag] ?? "") !== "");
      // Some answer with the contract's own name, however they were asked.
      if (tags[Tag.symbol] !== symbol && message.get(Tag.symbol) === symbol) return true;
      return named.length > 0 && named.every((tag) => message.get(tag) === tags[tag]);
    })?.symbol;
  }

  wirePrice(symbol: string, price: string | undefined): string | undefined {
    return price === undefined ? undefined : productOf(price, String(this.#scaleOf(symbol)));
  }

  /** @throws {MessageFault} */
  priceIn(message: FixMessage, tag: number, symbol: string, absent?: string): string {
    return finestText(nearestUnits(FINEST_DECIMALS, amountIn(message, tag, absent)) / BigInt(this.#scaleOf(symbol)));
  }

  #scaleOf(symbol: string): number {
    return this.#route.symbols?.[symbol]?.priceScale ?? 1;
  }
}

/** FIX also allows `.5` and `5.` @throws {MessageFault} */
export function amountIn(message: FixMessage, tag: number, absent?: string): string {
  const text = (message.get(tag) ?? absent ?? message.required(tag)).replace(/\.$/, "").replace(/(?<=^-?)\./, "0.");
  if (!isDecimalText(text)) throw new MessageFault("wrongFormat", tag);
  return productOf(text);
}

export function productOf(...factors: readonly string[]): string {
  return finestText(nearestUnits(FINEST_DECIMALS, ...factors));
}

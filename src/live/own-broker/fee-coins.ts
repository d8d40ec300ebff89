import { instrumentAnswer, quoteAnswer } from "./answers.ts";
import type { BrokerFile } from "./broker-file.ts";

/** Prices the coins in which a user's broker takes fees, by that broker's own quotes. */
export class FeeCoins {
  readonly #file: BrokerFile;
  /** By pair. It is undefined where the broker has said that it lists none. */
  readonly #symbols = new Map<string, string | undefined>();

  constructor(file: BrokerFile) {
    this.#file = file;
  }

  /** @param pair such as `BNB/USD` @returns undefined unless the broker quotes it */
  async priceOf(pair: string): Promise<string | undefined> {
    if (!this.#symbols.has(pair)) this.#symbols.set(pair, await this.#find(pair));
    const symbol = this.#symbols.get(pair);
    if (symbol === undefined) return undefined;
    const quote = await this.#file.ask("quote", [symbol], quoteAnswer);
    return [quote?.bid, quote?.ask].find((price) => Number(price) > 0);
  }

  /** Tries the usual spellings. A file may throw for a symbol that its broker does not know. @throws if one did, and none is listed */
  async #find(pair: string): Promise<string | undefined> {
    const [coin, currency] = pair.split("/");
    const symbols = [...["", "/", "-", "_"].map((mark) => coin + mark + currency), coin];
    const answers = await Promise.allSettled(
      symbols.map((symbol) => this.#file.ask("instrument", [symbol], instrumentAnswer)),
    );
    const listed = symbols.find((symbol, at) => {
      const answer = answers[at];
      const instrument = answer.status === "fulfilled" ? answer.value : undefined;
      return instrument?.currency === currency && (instrument.base ?? symbol) === coin;
    });
    const failure = answers.find((answer) => answer.status === "rejected");
    if (listed === undefined && failure !== undefined) throw failure.reason;
    return listed;
  }
}

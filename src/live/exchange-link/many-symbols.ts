import type { Connector, ExchangeOrder } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import type { LineParts } from "./line-parts.ts";

/** Each request on its way needs a connection. */
const REQUESTS_AT_ONCE = 16;
const SYMBOLS_ONE_BY_ONE = 20;
const WAITS_MAX = 8;
const WAIT_MS_MIN = 250;

/** Runs a request for each item, a few at a time. A failure is thrown only after all have been tried. */
export async function askEach<Item, Answer>(
  items: readonly Item[],
  ask: (item: Item) => Promise<Answer>,
): Promise<Answer[]> {
  const answers: Promise<Answer>[] = [];
  const rest = items.values();
  const work = async (): Promise<void> => {
    for (const item of rest) {
      const answer = ask(item);
      answers.push(answer);
      await answer.catch(() => undefined);
    }
  };
  await Promise.all(Array.from({ length: REQUESTS_AT_ONCE }, work));
  return Promise.all(answers);
}

/** Waits for room in the rate limit: a read of many symbols that began anew each time might never end. */
export async function patiently<Answer>(
  { report, pause }: Pick<LineParts, "report" | "pause">,
  ask: () => Promise<Answer>,
): Promise<Answer> {
  for (let waits = 0; ; waits++) {
    try {
      return await ask();
    } catch (error) {
      if (!(error instanceof ConnectorError) || error.outcome !== "limited" || waits === WAITS_MAX) throw error;
      report("reading the account must wait", error);
      if (!(await pause(Math.max(WAIT_MS_MIN, error.retryAfterMs)))) throw error;
    }
  }
}

/** @param around wraps each request, for a caller that waits for room in the rate limit */
export async function openOrdersIn(
  connector: Connector,
  symbols: readonly string[],
  around = (ask: () => Promise<readonly ExchangeOrder[]>): Promise<readonly ExchangeOrder[]> => ask(),
): Promise<ExchangeOrder[]> {
  if (symbols.length > SYMBOLS_ONE_BY_ONE && connector.allOpenOrders !== undefined)
    return (await around(connector.allOpenOrders.bind(connector))).filter(({ symbol }) => symbols.includes(symbol));
  return (await askEach(symbols, (symbol) => around(() => connector.openOrders(symbol)))).flat();
}

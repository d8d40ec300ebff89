import type { Connector, ExchangeOrder } from "../../connectors/connector.ts";

/** Each request on its way needs a connection. */
const REQUESTS_AT_ONCE = 16;
const SYMBOLS_ONE_BY_ONE = 20;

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

/** @param patiently wraps each request, for a caller that waits for room in the rate limit */
export async function openOrdersIn(
  connector: Connector,
  symbols: readonly string[],
  patiently = (ask: () => Promise<readonly ExchangeOrder[]>): Promise<readonly ExchangeOrder[]> => ask(),
): Promise<ExchangeOrder[]> {
  if (symbols.length > SYMBOLS_ONE_BY_ONE && connector.allOpenOrders !== undefined)
    return (await patiently(connector.allOpenOrders.bind(connector))).filter(({ symbol }) => symbols.includes(symbol));
  return (await askEach(symbols, (symbol) => patiently(() => connector.openOrders(symbol)))).flat();
}

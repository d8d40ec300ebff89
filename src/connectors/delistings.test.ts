import { expect, test, vi } from "vitest";
import type { Connector, Exchange, InstrumentFilters, RequestOutcome } from "./connector.ts";
import { ConnectorError } from "./connector.ts";
import { withDelistings } from "./delistings.ts";

const SOL = { symbol: "SOLUSDT", base: "SOL", quote: "USDT", tick: "0.01", lot: "0.1" };

function failing(outcome: RequestOutcome, listing: readonly InstrumentFilters[] | "down") {
  const failure = new ConnectorError(outcome, "it failed");
  const filters = vi.fn<() => Promise<readonly InstrumentFilters[]>>(() =>
    listing === "down" ? Promise.reject(failure) : Promise.resolve(listing),
  );
  const inner: Partial<Connector> = { filters, order: () => Promise.reject(failure) };
  const exchange: Partial<Exchange> = { instruments: filters, connector: () => inner as Connector };
  const spec = { name: "X", exchange: "binance", instruments: [{ ...SOL, lastListed: SOL }] };
  return { filters, connector: withDelistings(exchange as Exchange, spec).connector({ key: "", secret: "" }) };
}

test.each([
  ["the symbol is still listed", "refused", [SOL], "SOLUSDT"],
  ["the listing cannot be read", "refused", "down", "SOLUSDT"],
  ["the exchange has not answered", "unknown", [], "SOLUSDT"],
  ["the desk never had the symbol", "refused", [], "SLOUSDT"],
] as const)("a query's failure stands if %s", async (_, outcome, listing, symbol) => {
  await expect(failing(outcome, listing).connector.order({ symbol })).rejects.toThrow("it failed");
});

test("refusals share one read of the listing, and a delisted symbol can return", async () => {
  const { connector, filters } = failing("refused", []);
  expect(await Promise.all([connector.order(SOL), connector.order(SOL)])).toEqual([undefined, undefined]);
  expect(filters).toHaveBeenCalledOnce();
  expect(await connector.filters?.()).toEqual([{ ...SOL, haltedAs: "delisted" }]);
  filters.mockResolvedValue([SOL]);
  expect(await connector.filters?.()).toEqual([SOL]);
  await expect(connector.order(SOL)).rejects.toThrow("it failed");
});

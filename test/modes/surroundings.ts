// What the templates trade on: made-up data, the local exchange, and a script in a model's place.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { afterAll, expect } from "vitest";
import { LOCAL_KEYS } from "../../src/connectors/local.ts";
import { listenForCommands } from "../../src/exchange/control.ts";
import { ExchangeServer } from "../../src/exchange/exchange-server.ts";
import { listen } from "../../src/exchange/listen.ts";
import { localScenario } from "../../src/live/local-exchange.ts";
import { STRATEGY_SYMBOLS } from "../../src/cli/start/new-templates.ts";
import { chatCompletion, type Served } from "../ai/model-server.ts";
import { Workplace } from "../e2e/command-line.ts";
import { rowsOf, snapshot, writeRows } from "../makers/made-up-books.ts";

/** A stress test redraws no fewer than 180 days, after the warm-up. */
const DAYS = "--exchange local --interval 1d --from 2022-01-01 --to 2022-10-01";
const PURCHASE = {
  reason: "Buy.",
  symbol: "BTCUSDT",
  side: "buy",
  effect: "open",
  base_quantity: "0.0002",
  stop_price: "50000",
};

export interface Surroundings {
  /** The settings of a model. */
  readonly model: object;
  /** A new folder with the data. */
  newPlace(): Workplace;
  /** Has a desk in this folder join the one local exchange, since starting its own takes as long as the rest. */
  shareExchange(deskFolder: string): void;
  /** Gives the local exchange's key a new account. Only one live desk can use it at a time. */
  newAccount(): void;
}

/** They last until the end of the calling file. */
export async function openSurroundings(): Promise<Surroundings> {
  const home = new Workplace();
  const data = new Workplace({ within: home });
  for (const what of [`${STRATEGY_SYMBOLS["rotation"].join(" ")} --out days/`, "BTCUSDT --with-perpetual --out pair/"])
    expect(await data.run(...`data download ${what} ${DAYS}`.split(" "))).toMatchObject({ code: 0 });
  writeRows(data.file("book.tsd"), rowsOf([...snapshot(0), "500 trade sell 996 9", "900 trade buy 1004 9"]));

  const runs = home.file("exchange");
  const exchange = await ExchangeServer.start({ scenario: localScenario(), file: "local", runs, port: 0, limits: 20 });
  const contact = join(runs, "exchange.json");
  const release = await listenForCommands(contact, Promise.resolve(exchange));
  const { server, url } = await listen({ port: 0 });
  server.on("request", (request, response) => {
    const respond = (body: unknown): unknown =>
      response.setHeader("content-type", "application/json").end(JSON.stringify(replyTo(body as Asked).body));
    if (request.method === "GET") respond({});
    else json(request).then(respond, () => response.destroy());
  });
  afterAll(async () => {
    server.close().closeAllConnections();
    release();
    exchange.stop();
    await exchange.stopped;
  });

  let accounts = 0;
  return {
    model: { provider: "compatible", baseUrl: url, usdPerMillionTokens: { input: 0.01, output: 0.01 } },
    newPlace() {
      const place = new Workplace({ within: home });
      cpSync(data.path, place.path, { recursive: true });
      return place;
    },
    shareExchange: (deskFolder) => cpSync(contact, join(deskFolder, ".exchange/exchange.json")),
    newAccount() {
      const account = `desk${++accounts}`;
      exchange.addAccount({ account });
      exchange.keys.accept(account, LOCAL_KEYS);
    },
  };
}

interface Asked {
  readonly messages?: readonly { readonly role: string }[];
  readonly tools?: readonly unknown[];
}

/** As an adviser it allows the usual size, and as a trader it buys a little at each turn. */
function replyTo({ messages = [], tools = [] }: Asked): Served {
  if (tools.length === 0) return chatCompletion("stop", { content: JSON.stringify({ share: 1, why: "calm" }) });
  if (messages.at(-1)?.role === "tool")
    return chatCompletion("stop", { content: JSON.stringify({ observation: "", reason: "", expectations: [] }) });
  const call = { name: "place_market_order", arguments: JSON.stringify(PURCHASE) };
  return chatCompletion("tool_calls", { tool_calls: [{ id: "1", type: "function", function: call }] });
}

// What stands in for the world while the guide's commands run: the local exchange, a chat, and a proxy that lets nothing out.
import type { IncomingMessage } from "node:http";
import { afterAll } from "vitest";
import { LOCAL_KEYS } from "../../src/connectors/local.ts";
import { ExchangeServer } from "../../src/exchange/exchange-server.ts";
import { listen } from "../../src/exchange/listen.ts";
import { localScenario } from "../../src/live/local-exchange.ts";
import { ChatServer } from "../../src/testing/chat-server.ts";
import type { Workplace } from "../e2e/command-line.ts";

export interface OfflineWorld {
  readonly env: NodeJS.ProcessEnv;
  /** The addresses beyond this machine that commands have asked for. */
  readonly escapes: string[];
  /** Points a command that names Binance, or downloads, at the local exchange. */
  localize(command: string): string;
  /** Gives the key a new account, which no earlier desk has used. */
  newAccount(): void;
}

/** It lasts until the end of the calling file. */
export async function openOfflineWorld(home: Workplace): Promise<OfflineWorld> {
  const runs = home.file("exchange");
  const exchange = await ExchangeServer.start({ scenario: localScenario(), file: "local", runs, port: 0, limits: 20 });
  const chat = await ChatServer.open();
  const escapes: string[] = [];
  const proxy = await listen({ port: 0 });
  for (const event of ["request", "connect", "upgrade"])
    proxy.server.on(event, (request: IncomingMessage) => {
      escapes.push(request.url ?? "");
      request.socket.destroy();
    });
  afterAll(async () => {
    proxy.server.close().closeAllConnections();
    exchange.stop();
    await Promise.all([exchange.stopped, chat.close()]);
  });

  let accounts = 0;
  return {
    env: {
      ...chat.env,
      ...Object.fromEntries(
        ["HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"].map((name) => [name, proxy.url]),
      ),
      NO_PROXY: "127.0.0.1,localhost",
      no_proxy: "127.0.0.1,localhost",
      BINANCE_API_KEY: LOCAL_KEYS.key,
      BINANCE_API_SECRET: LOCAL_KEYS.secret,
    },
    escapes,
    localize(command) {
      if (command.includes("--address")) return command;
      if (command.startsWith("npx tradeswarm data download"))
        return `${command.replace(/ --exchange \S+/, "")} --exchange local`;
      const namesBinance = /^npx tradeswarm (paper|live|check-flight|record) .*\bbinance(-usdm)?( |$)/.test(command);
      return namesBinance ? `${command} --address ${exchange.url}` : command;
    },
    newAccount() {
      const account = `reader${++accounts}`;
      exchange.addAccount({ account });
      exchange.keys.accept(account, LOCAL_KEYS);
    },
  };
}

import { discardingJournal } from "../kernel/journal-port.ts";
import { MarketServer } from "../live/market/market-server.ts";
import { World } from "../world/world.ts";
import { scenarioOf } from "./scenario-text.ts";

/** A quiet market by the clock, on a port of its own, in which the desks alpha and beta may trade from outside. */
export class ServedMarket {
  readonly world: World;
  readonly server: MarketServer;
  readonly #stop = new AbortController();
  readonly #ended: Promise<unknown>;

  private constructor(server: MarketServer, agents: number) {
    this.server = server;
    const desk = (name: string, more: string): string =>
      `{ name: ${name}, remote: true, cash: { USD: 1000000 }, credit: { ACME: 1000 }, ${more} }`;
    const scenario = scenarioOf({
      duration: "1d",
      network: "{ kind: constant, delay: 1us }",
      population: ["alpha", "beta"].map(
        (name) => `{ kind: momentum, name: of-${name}, desk: ${name}, count: ${agents} }`,
      ),
      peers: "{ groups: { all: [of-alpha, of-beta] } }",
      desks: [desk("alpha", "cancelOnDisconnect: true"), desk("beta", "cancelOnDisconnect: false")],
    });
    this.world = new World(scenario, { journal: discardingJournal, factories: new Map() });
    this.#ended = server.drive(this.world).run({ signal: this.#stop.signal });
  }

  /** @param agents how many each desk has */
  static async open(agents = 1): Promise<ServedMarket> {
    return new ServedMarket(await MarketServer.listen({ host: "127.0.0.1", port: 0, secret: "a secret" }), agents);
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#ended;
    this.server.close();
  }
}

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { isLocal } from "../../connectors/local.ts";
import { UserError } from "../../core/errors.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { ControlAnswer } from "../../exchange/control.ts";
import { SupervisedProcess } from "../paper/supervised-process.ts";
import type { StandInPorts } from "./stand-in-addresses.ts";
import { standInMarket } from "./stand-in-market.ts";

/** A local exchange for each venue, in a process of its own. One that dies comes back at its ports, with its accounts. */
export class StandIns implements AsyncDisposable {
  readonly #folder: string;
  readonly #log: (text: string) => void;
  readonly #processes: SupervisedProcess[] = [];

  constructor(folder: string, log: (text: string) => void) {
    this.#folder = folder;
    this.#log = log;
  }

  /** @throws {UserError} if a venue has no stand-in, or one does not start */
  async start(scenario: Scenario): Promise<StandInPorts> {
    const { seed } = scenario;
    const venues = scenario.venues.filter((venue) => !isLocal(venue));
    const markets = venues.map((venue) => standInMarket(venue, seed));
    mkdirSync(this.#folder, { recursive: true });
    const started = venues.map(async ({ name }, at) => [name, await this.#start(name, markets[at])] as const);
    return Object.fromEntries(await Promise.all(started));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.stop()));
  }

  #start(name: string, market: object): Promise<StandInPorts[string]> {
    const file = join(this.#folder, `${name}.yaml`);
    writeFileSync(file, stringify(market));
    const { promise, resolve, reject } = Promise.withResolvers<StandInPorts[string]>();
    const args = ["exchange", file, "--runs", this.#folder, "--stand-in", "--quiet", "--port=0", "--fix-port=0"];
    const onMessage = (message: unknown): void => {
      const { url, fixPort = 0 } = message as ControlAnswer;
      const port = Number(new URL(url).port);
      args.splice(-2, 2, `--port=${port}`, `--fix-port=${fixPort}`);
      this.#log(`${name}: its stand-in is process ${standIn.pid}`);
      resolve({ port, fixPort });
    };
    const standIn = new SupervisedProcess({ name, args, env: {}, restarts: true, log: this.#log, onMessage });
    this.#processes.push(standIn);
    const failure = `the stand-in of ${name} does not start. If its instruments have changed, rehearse in a new --desk folder`;
    standIn.run().then(() => reject(new UserError(failure)), reject);
    return promise;
  }
}

import { once } from "node:events";
import type { DashboardAddress } from "../../dashboard/dashboard-server.ts";
import { DashboardServer } from "../../dashboard/dashboard-server.ts";
import { SimulationSource } from "../../dashboard/simulation-source.ts";
import type { OperatorJournal } from "../../runs/journal-recorder.ts";
import type { World } from "../../world/world.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";

/** The head start fills the chart before anybody looks. */
const DEMO = { pace: 10, headStartNs: 15 * NS_PER_MINUTE };

/** The dashboard of `run --dashboard`. */
export class RunDashboard {
  readonly demo: Readonly<Record<"pace" | "headStartNs", number>> | undefined;
  readonly #address: DashboardAddress | undefined;
  readonly #output: NodeJS.WriteStream;
  readonly #runs: string;
  #server: DashboardServer | undefined;

  constructor(options: {
    readonly runs: string;
    readonly port?: DashboardAddress | undefined;
    readonly demo?: boolean | undefined;
    readonly json?: boolean | undefined;
  }) {
    this.demo = options.demo === true && process.stdout.isTTY ? DEMO : undefined;
    this.#runs = options.runs;
    this.#address = options.port;
    this.#output = options.json === true ? process.stderr : process.stdout;
  }

  /** @throws {UserError} if the address is not available */
  async open(world: World, journal: OperatorJournal): Promise<SimulationSource> {
    const source = new SimulationSource(world, journal);
    this.#server = await DashboardServer.open(source, this.#address, this.#runs);
    if (this.demo !== undefined)
      this.#output.write("open this address to watch the agents trade; Ctrl-C ends the run:\n");
    this.#output.write(`${this.#server.url}\n`);
    return source;
  }

  /** Keeps a finished run's dashboard open until the signal, but only on a terminal: a script must not hang. */
  async linger(signal: AbortSignal): Promise<void> {
    if (!process.stdout.isTTY || !process.stdin.isTTY || signal.aborted) return;
    this.#output.write(`\nthe dashboard stays open until Ctrl-C:\n${this.#server?.url}\n`);
    await once(signal, "abort");
  }

  async close(): Promise<void> {
    await this.#server?.close();
  }
}

import { once } from "node:events";
import type { DashboardAddress } from "../../dashboard/dashboard-server.ts";
import { DashboardServer } from "../../dashboard/dashboard-server.ts";
import { SimulationSource } from "../../dashboard/simulation-source.ts";
import type { OperatorJournal } from "../../runs/journal-recorder.ts";
import type { World } from "../../world/world.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";
import { TOUR_OPENING } from "./tour-text.ts";

/** The head start fills the chart before anybody looks. */
const DEMO = { pace: 10, headStartNs: 15 * NS_PER_MINUTE };

/** The dashboard of `run --dashboard`. */
export class RunDashboard {
  readonly demo: Readonly<Record<"pace" | "headStartNs", number>> | undefined;
  readonly #address: DashboardAddress | undefined;
  readonly #output: NodeJS.WriteStream;
  readonly #runs: string;
  readonly #hasTour: boolean;
  #server: DashboardServer | undefined;

  constructor(options: {
    readonly runs: string;
    readonly port?: DashboardAddress | undefined;
    readonly demo?: boolean | undefined;
    readonly hasTour: boolean;
    readonly json?: boolean | undefined;
  }) {
    this.demo = options.demo === true && process.stdout.isTTY ? DEMO : undefined;
    this.#runs = options.runs;
    this.#hasTour = options.hasTour;
    this.#address = options.port;
    this.#output = options.json === true ? process.stderr : process.stdout;
  }

  /** @throws {UserError} if the address is not available */
  async open(world: World, journal: OperatorJournal): Promise<SimulationSource> {
    const source = new SimulationSource(world, journal, { hasTour: this.#hasTour });
    this.#server = await DashboardServer.open(source, this.#address, this.#runs);
    if (this.#hasTour && this.demo !== undefined) this.#output.write(`${TOUR_OPENING}\n`);
    if (this.demo !== undefined)
      this.#output.write("Open this address to watch the agents trade; Ctrl-C ends the run:\n");
    this.#output.write(`${this.#server.url}\n`);
    return source;
  }

  /** Says so if a finished run's dashboard stays open. */
  announceLinger(signal: AbortSignal): void {
    if (lingers(signal)) this.#output.write(`\nthe dashboard stays open until Ctrl-C:\n${this.#server?.url}\n`);
  }

  /** Keeps a finished run's dashboard open until the signal. */
  async linger(signal: AbortSignal): Promise<void> {
    if (lingers(signal)) await once(signal, "abort");
  }

  async close(): Promise<void> {
    await this.#server?.close();
  }
}

/** Only on a terminal: a script must not hang. */
function lingers(signal: AbortSignal): boolean {
  return process.stdout.isTTY && process.stdin.isTTY && !signal.aborted;
}

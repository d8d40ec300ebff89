import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { LAUNCHER } from "../desk-processes.ts";
import { ORDER_DISTANCE, type Product } from "./front.ts";

/** A client that answers each new best bid. */
export interface Subject {
  readonly name: string;
  /** Whether it keeps a book, and so gets depth frames too. */
  readonly isDesk: boolean;
  /** Writes what it needs into the folder. @returns its program and arguments */
  command(place: { readonly folder: string; readonly address: string; readonly product: Product }): string[];
}

export interface DeskOptions {
  /** Another checkout to run. */
  readonly checkout?: string | undefined;
  /** Node's, for the desk's process. */
  readonly nodeFlags?: readonly string[] | undefined;
  /** More for `tradeswarm live`. */
  readonly liveFlags?: readonly string[] | undefined;
}

const AGENTS = {
  plain: `let last;
export default ({ market }) => ({
  onStart: (agent) => agent.subscribe(market),
  onQuote(agent, { bidTicks }) {
    if (last !== undefined && bidTicks !== last)
      agent.submit(market, { side: "buy", qty: 0.002, price: bidTicks / 10 - ${ORDER_DISTANCE}, timeInForce: "IOC" });
    last = bidTicks;
  },
});
`,
  maker: `export const books = { levels: 10 };
export default ({ market }) => ({
  onBook(agent) {
    agent.quote(market, { bids: [{ price: agent.book(market).bid - ${ORDER_DISTANCE}, qty: 0.002 }] });
  },
});
`,
};

export function bareClient(way: "http" | "socket"): Subject {
  const program = join(import.meta.dirname, "bare-client.ts");
  return {
    name: way === "http" ? "bare node:http client" : "bare WebSocket client",
    isDesk: false,
    command: ({ address, product }) => [process.execPath, program, address, product, way, String(ORDER_DISTANCE)],
  };
}

/** `live FILE` as a user types it, with its default limits, journal, tape, dashboard and watcher. */
export function desk(
  agent: keyof typeof AGENTS,
  { checkout, nodeFlags = [], liveFlags = [] }: DeskOptions = {},
): Subject {
  const preload = new URL("./desk-flags.ts", import.meta.url);
  for (const flag of nodeFlags) preload.searchParams.append("flag", flag);
  const launcher = checkout === undefined ? LAUNCHER : resolve(checkout, "bin/tradeswarm.js");
  return {
    name: `desk, ${agent === "plain" ? "plain order" : "moved quote"}${checkout === undefined ? "" : `, ${checkout}`}`,
    isDesk: true,
    command({ folder, address, product }) {
      writeFileSync(join(folder, `${agent}.ts`), AGENTS[agent]);
      const exchange = product === "usdm" ? "binance-usdm" : "binance";
      const terms = `--exchange ${exchange} --address ${address} --symbol BTCUSDT --cash 20000 --confirm=${agent}`;
      const node = [process.execPath, ...(nodeFlags.length > 0 ? ["--import", preload.href] : [])];
      return [...node, launcher, "live", `${agent}.ts`, "--desk", "desk", ...terms.split(" "), ...liveFlags];
    },
  };
}

/** At USD-M only. @returns undefined unless `python3` has it */
export function nautilusTrader(): Subject | undefined {
  const asksVersion = "import importlib.metadata as m; print(m.version('nautilus_trader'))";
  const { status, stdout } = spawnSync("python3", ["-c", asksVersion], { encoding: "utf8" });
  if (status !== 0) return undefined;
  const program = join(import.meta.dirname, "nautilus_client.py");
  return {
    name: `NautilusTrader ${stdout.trim()}`,
    isDesk: false,
    command: ({ address }) => ["python3", program, address, String(ORDER_DISTANCE)],
  };
}

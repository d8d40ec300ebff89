import { benchAuction } from "./auction.ts";
import { benchBacktest } from "./backtest/backtest.ts";
import { benchHftbacktest } from "./backtest/hftbacktest-speed.ts";
import { benchCommands } from "./backtest/commands.ts";
import { benchSameTrades } from "./backtest/same-trades.ts";
import { benchPython } from "./backtest/python-speed.ts";
import { benchTables } from "./backtest/table-speed.ts";
import { benchVectorbt } from "./backtest/vectorbt-speed.ts";
import { benchFreqtrade } from "./backtest/freqtrade-speed.ts";
import { benchDeskJournal } from "./desk-journal.ts";
import { benchExchange } from "./exchange/exchange.ts";
import { benchFeatures } from "./features.ts";
import { benchFix } from "./fix/fix.ts";
import { benchFrameToOrder } from "./frame-to-order/frame-to-order.ts";
import { benchIdleDesk } from "./idle-desk.ts";
import { benchOpening } from "./backtest/opening.ts";
import { benchIngest } from "./ingest.ts";
import { benchKernel } from "./kernel.ts";
import { benchKill } from "./kill.ts";
import { benchMatching } from "./matching.ts";
import { benchNetwork } from "./network.ts";
import { benchOnnx } from "./onnx.ts";
import { benchReplay } from "./replay.ts";
import type { BenchRow } from "./row.ts";
import { benchRules } from "./rules.ts";
import { benchScenario } from "./scenario.ts";
import { benchSwarm } from "./swarm.ts";
import { benchSweep } from "./sweep.ts";
import { benchTickToOrder } from "./tick-to-order.ts";
import { benchVenue } from "./venue.ts";
import { benchLadder } from "./ladder/beside-hftbacktest.ts";
import { benchLongBooks } from "./ladder/long-books.ts";

export { formatRows } from "./row.ts";

export interface SuiteOptions {
  readonly parts: readonly string[];
  /** An imported recording; one is made where nothing is named. */
  readonly data: string | undefined;
  readonly say: (text: string) => void;
}

const BENCHES: Readonly<Record<string, (options: SuiteOptions) => BenchRow[] | Promise<BenchRow[]>>> = {
  matching: () => benchMatching(),
  auction: () => benchAuction(),
  venue: () => benchVenue(),
  rules: () => benchRules(),
  sweep: () => benchSweep(),
  kernel: () => benchKernel(),
  network: () => benchNetwork(),
  scenario: () => benchScenario(),
  swarm: () => benchSwarm(),
  "desk-journal": () => benchDeskJournal(),
  features: () => benchFeatures(),
  fix: ({ say }) => benchFix(say),
  onnx: ({ data, say }) => benchOnnx(data, say),
  kill: () => benchKill(),
  "idle-desk": ({ say }) => benchIdleDesk(say),
  exchange: () => benchExchange(),
  "tick-to-order": () => benchTickToOrder(),
  "frame-to-order": ({ say }) => benchFrameToOrder(say),
  ingest: () => benchIngest(),
  backtest: ({ say }) => benchBacktest(say),
  "same-trades": ({ say }) => benchSameTrades(say),
  python: ({ say }) => benchPython(say),
  tables: ({ say }) => benchTables(say),
  vectorbt: ({ say }) => benchVectorbt(say),
  freqtrade: ({ say }) => benchFreqtrade(say),
  hftbacktest: ({ say }) => benchHftbacktest(say),
  ladder: ({ say, data }) => benchLadder(say, data),
  "long-books": ({ data }) => benchLongBooks(data),
  commands: ({ say }) => benchCommands(say),
  opening: ({ say }) => benchOpening(say),
  replay: ({ data }) => benchReplay(data === undefined ? {} : { data }),
};

/** What can be measured alone. */
export const PARTS: readonly string[] = Object.keys(BENCHES);

/** Runs benches one after the other. */
export async function runBenches(options: SuiteOptions): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const part of options.parts) {
    options.say(`measuring ${part} …`);
    rows.push(...(await BENCHES[part](options)));
  }
  return rows;
}

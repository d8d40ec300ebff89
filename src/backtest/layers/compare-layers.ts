import { UserError } from "../../core/errors.ts";
import { moneyText, numberText, percentText, signed } from "../../core/figure-text.ts";
import { netProfit } from "../../results/performance/performance.ts";
import type { Costs } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import type { CheckSubject } from "../checks/subject.ts";
import type { BacktestOptions } from "../run-backtest.ts";
import type { LayerData } from "./market-layers.ts";
import { additionOf, DEFAULT_MODEL, MARKET_LAYERS, obstacleTo, planOf } from "./market-layers.ts";

export interface LayerResult {
  readonly layer: string;
  readonly adds: string;
  readonly profit: number;
  /** Against the last layer that ran; null for the first. */
  readonly change: number | null;
  readonly totalReturn: number;
  readonly fills: number;
  readonly costs: Costs;
}

export type LayerRow = LayerResult | { readonly layer: string; readonly skipped: string };

/** The name of its check. */
export const LAYERS = "layers";
const COLUMNS = 80;
const NO_COSTS = { fee: 0, makerFee: 0, slippage: 0, borrow: 0, funding: undefined } as const;

/** Runs the agent on bars without costs, and then in every layer that the data supports. */
export async function compareLayers(
  subject: CheckSubject,
  data: LayerData,
  onLayer?: (layer: string) => void,
): Promise<LayerRow[]> {
  const model = subject.settings.marketModel ?? DEFAULT_MODEL;
  let before: number | undefined;
  const run = async (layer: string, adds: string, options: Partial<BacktestOptions>): Promise<LayerRow> => {
    onLayer?.(layer);
    try {
      const record = layer === model.layer ? subject.record : await subject.rerun(options);
      const profit = netProfit(record);
      const change = before === undefined ? null : profit - before;
      before = profit;
      return {
        layer,
        adds,
        profit,
        change,
        totalReturn: profit / record.startingCash,
        fills: record.fills.length,
        costs: record.costs,
      };
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return { layer, skipped: error.message.split("\n")[0].replace(`--market ${layer}: `, "") };
    }
  };
  const rows = [await run("free", "bars without costs", { ...NO_COSTS, marketModel: { ...model, layer: "bars" } })];
  for (const layer of MARKET_LAYERS) {
    const skipped = obstacleTo(layer, data);
    const marketModel = { ...model, layer };
    rows.push(
      skipped === undefined
        ? await run(layer, additionOf(planOf(marketModel, data)), { marketModel })
        : { layer, skipped },
    );
  }
  return rows;
}

/** The comparison as a table for the terminal. */
export function layersText(rows: readonly LayerRow[]): string {
  const head = ["profit", "change", "return", "fills"];
  const figures = rows.map((row) =>
    "skipped" in row
      ? []
      : [
          signed(moneyText(row.profit)),
          row.change === null ? "" : signed(moneyText(row.change)),
          percentText(row.totalReturn),
          numberText(row.fills, 0),
        ],
  );
  const widths = head.map((name, at) => Math.max(name.length, ...figures.map((cells) => cells.at(at)?.length ?? 0)));
  const line = (layer: string, cells: readonly string[], note: string): string => {
    const start = [layer.padEnd(8), ...cells.map((cell, at) => cell.padStart(widths[at]))].join("  ");
    const whole = `${start}  ${note}`;
    return `${whole.length > COLUMNS ? `${whole.slice(0, COLUMNS - 1)}…` : whole}\n`;
  };
  const lines = rows.map((row, at) =>
    line(row.layer, figures[at], "skipped" in row ? `not run: ${row.skipped}` : row.adds),
  );
  return [line("market", head, "adds"), ...lines].join("");
}

/** The comparison as a sentence for the report. */
export function layersFinding(rows: readonly LayerRow[]): Finding {
  const results = rows.filter((row) => "profit" in row);
  const figures = `Profit by market layer: ${results.map(({ layer, profit }) => `${layer} ${signed(moneyText(profit))}`).join(", ")}`;
  const best = Math.max(...results.map(({ profit }) => profit));
  return best > 0 && (results.at(-1)?.profit ?? 0) < best / 2
    ? {
        check: LAYERS,
        severity: "warning",
        sentence: `${figures}. More than half is lost: trade less often, or smaller.`,
      }
    : { check: LAYERS, severity: "note", sentence: `${figures}.` };
}

import type { CheckedBacktest } from "../../backtest/checked-backtest.ts";
import { HARDER_MARKETS_HEAD, harderMarketLine } from "../../backtest/checks/harder-markets.ts";
import { layersText } from "../../backtest/layers/compare-layers.ts";
import { printable } from "../../core/printable.ts";
import { numberText, percentText, signed } from "../../core/figure-text.ts";
import { summaryOf } from "../../results/performance/result-summary.ts";
import type { Results } from "../../results/performance/results.ts";
import { resultsText, screenText, wrap } from "../../results/report/results/results-text.ts";
import { reportTableText } from "../shell/table-text.ts";
import { styled } from "../shell/terminal.ts";
import type { DataNotices } from "./data-notices.ts";
import { freqtradeText, withoutFreqtrade } from "./freqtrade-text.ts";
import { luckLines } from "./luck-text.ts";
import { repeatText } from "./repeat-text.ts";

/** The verdict must wait for the checks, which take several times as long as the run. This line need not. */
export function uncheckedLine({ performance: { totalReturn, maxDrawdown, sharpe }, record }: Results): string {
  const result = record.madeUp === undefined ? "the result" : "the result on made-up prices";
  const figures = `${signed(percentText(totalReturn))}, drawdown ${percentText(maxDrawdown)}, Sharpe ${numberText(sharpe)}`;
  return `Checking ${result}: ${figures}`;
}

/** The summary, and then what was asked for. It ends with an empty line. */
export function backtestText(checked: CheckedBacktest, results: Results, notices: DataNotices): string {
  const { record, layers, harderMarkets = [], against = [], luck } = checked;
  const { verdict } = summaryOf(results);
  const summary = { ...summaryOf({ ...results, findings: withoutFreqtrade(results.findings) }), verdict };
  const doubts = notices.withoutRepeats({ findings: summary.doubts }).findings;
  const isUntold = ({ sentence }: { readonly sentence: string }): boolean =>
    doubts.every((doubt) => doubt.sentence !== sentence);
  const ofHarderMarkets = harderMarkets.map((row) => harderMarketLine(row));
  const hasModel = (record.advisers ?? checked.repeat) !== undefined;
  const paragraphs = [
    resultsText(results, { ...summary, doubts }).replace(/^Verdict: .*/m, (line) => styled("bold", line)),
    freqtradeText(results.findings),
    ofHarderMarkets.length === 0 ? "" : screenText([HARDER_MARKETS_HEAD, ...ofHarderMarkets]),
    layers === undefined ? "" : screenText(layersText(layers).split("\n")),
    ...(hasModel ? (record.tables ?? []) : []).map((table) => reportTableText(table)),
    repeatText(results, doubts),
    ...against.filter(isUntold).map(({ sentence }) => wrap(printable(sentence), 80).join("\n")),
    luckLines(luck, results, doubts).trimStart(),
  ];
  return paragraphs.flatMap((text) => (text === "" ? [] : `${text.trimEnd()}\n\n`)).join("");
}

import type { LedgerSummary } from "../summary/ledger-summary.ts";
import type { SummarySection } from "./summary-section.ts";
import { timeText } from "./summary-section.ts";
import { countText } from "../../core/grouped.ts";
import type { TextTable } from "./table.ts";

/** What became of the replicated ledger. */
export function ledgerSection(ledger: LedgerSummary): SummarySection {
  const { finality, states } = ledger;
  const time = (ns: number): string => (ledger.batchesFinal === 0 ? "-" : timeText(ns));
  const rows = [
    ["protocol", `${ledger.protocol}, ${ledger.replicas} replicas${ledger.liars > 0 ? `, ${ledger.liars} lie` : ""}`],
    ["batches", `${countText(ledger.batchesFinal)} of ${countText(ledger.batches)} final`],
    [
      "transactions",
      `${countText(ledger.transactionsFinal)} final in ${countText(ledger.blocksFinal)} blocks, ${ledger.transactionsPerSecond.toFixed(1)} a second, ${countText(ledger.transactionsRefused)} without effect`,
    ],
    [
      "time to finality",
      `median ${time(finality.p50Ns)}, 99 % ${time(finality.p99Ns)}, longest ${time(finality.maxNs)}`,
    ],
    [
      "reorganisations",
      `${countText(ledger.reorganisations)}, the deepest of ${countText(ledger.deepestReorganisation)} blocks; ${countText(ledger.reverted)} final blocks undone`,
    ],
    ["forks of what is final", countText(ledger.forks)],
    ["spent twice", countText(ledger.spentTwice)],
    ["caught lying", ledger.caught.length === 0 ? "none" : ledger.caught.join(", ")],
    ...states.map(({ name, height, batch, state, forkHeight = 0 }) => {
      const words = {
        equal: "the venues' balances",
        behind: "behind",
        forked: `FORKED at height ${countText(forkHeight)}`,
        different: "OTHER BALANCES",
      }[state];
      return [name, `${words}, final up to block ${countText(height)}, checked after batch ${countText(batch)}`];
    }),
  ];
  return { title: "Replicated ledger", tables: [{ head: [], rows, align: "left" }, ...producerTables(ledger)] };
}

function producerTables({ producers, protocol }: LedgerSummary): TextTable[] {
  if (producers.length === 0) return [];
  const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;
  const rows = producers.map(({ name, isHonest, blocks, share, powerShare }) => [
    isHonest ? name : `${name} (lies)`,
    countText(blocks),
    percent(share),
    ...(powerShare === undefined ? [] : [percent(powerShare)]),
  ]);
  const head =
    protocol === "proofOfWork"
      ? ["miner", "final blocks", "share", "mining power"]
      : ["proposer", "final blocks", "share"];
  return [{ head, rows }];
}

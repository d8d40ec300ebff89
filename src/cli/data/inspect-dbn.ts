import { printable } from "../../core/printable.ts";
import { plural } from "../../core/figure-text.ts";
import { contractText } from "./contract-text.ts";
import { termsOf } from "../../connectors/databento/dbn/definition.ts";
import { DbnDownload } from "../../connectors/databento/import/dbn-download.ts";
import { readRecords, withDbnFiles } from "../../connectors/databento/import/dbn-files.ts";
import type { NamedInstrument } from "../../connectors/databento/import/symbology.ts";
import type { DataAnswer } from "./data-task.ts";

/** Describes DBN files that hold no trades or bars, such as definitions and sampled quotes. */
export function inspectDbn(paths: readonly string[], signal: AbortSignal): Promise<DataAnswer> {
  return withDbnFiles(paths, async (all) => {
    const download = await DbnDownload.open(all, { signal });
    const contracts = new Map<string, NamedInstrument["contract"]>();
    await download.forEach({ signal }, (_, { symbol, contract }) => void contracts.set(symbol, contract));
    if (download.files.length === 0)
      for (const each of download.symbology.definitions) contracts.set(each.symbol, termsOf(each));
    const files = [];
    const lines = [];
    for (const file of all) {
      const { place, version, dataset, schema } = file;
      let records = 0;
      const damage = await readRecords(file, { signal }, () => void records++);
      files.push({ file: place, version, dataset, schema, records, damage });
      lines.push(`${place}: ${schema} of ${dataset} in DBN ${version}, ${plural(records, "record")}`);
      if (damage !== undefined) lines.push(`warning: ${damage}`);
    }
    for (const [symbol, contract] of contracts)
      lines.push(`  ${symbol}: ${contract === undefined ? "no definition" : contractText(contract)}`);
    const instruments = Array.from(contracts, ([symbol, contract]) => ({ symbol, contract }));
    return { json: { files, instruments }, text: lines.map((line) => printable(line)).join("\n") };
  });
}

import { UserError } from "../../../core/errors.ts";
import type { ReadOptions } from "../../../store/import/line-reader.ts";
import { type DbnRecord, RecordType } from "../dbn/record.ts";
import { type DbnFile, definitionsBeside, readRecords } from "./dbn-files.ts";
import { type NamedInstrument, Symbology } from "./symbology.ts";

const WITHOUT_PRICES = /^(?:definition|statistics|status|imbalance)$/;

/** The last record of a symbol so far. */
interface Mark {
  file: DbnFile;
  timeMs: number;
  nanos: number;
}

/** DBN files of one dataset, read as one stream of prices with named instruments. */
export class DbnDownload {
  readonly symbology: Symbology;
  /** Those with prices. */
  readonly files: readonly DbnFile[];
  /** A sentence for each file that was not read to its end. */
  readonly damages = new Set<string>();
  /** What else was left out. */
  readonly notes = new Set<string>();
  /** The type of record that is read. It is chosen where a live session has mixed several. */
  #type: number | undefined;
  #isBook: boolean;

  private constructor(all: readonly DbnFile[]) {
    this.files = all.filter(({ schema }) => !WITHOUT_PRICES.test(schema));
    this.symbology = new Symbology(this.files.length > 0 ? this.files : all);
    this.#isBook = this.files.some(({ schema }) => /mb[op]|bbo/.test(schema));
  }

  /** Reads the definitions among the files and beside them. @throws {UserError} if the files do not go together */
  static async open(all: readonly DbnFile[], { signal }: ReadOptions): Promise<DbnDownload> {
    const download = new DbnDownload(all);
    const { files } = download;
    const { dataset, schema, place } = files.at(0) ?? all[0];
    const odd = files.find((file) => file.schema !== schema) ?? all.find((file) => file.dataset !== dataset);
    if (odd !== undefined)
      throw new UserError(
        `${odd.place}: holds ${odd.schema} of ${odd.dataset}, expected ${schema} of ${dataset} as in ${place}; name the files of one schema and dataset`,
      );
    let rank = 0;
    const survey = (record: DbnRecord): void => {
      download.symbology.learn(record);
      if (rankOf(record) <= rank) return;
      rank = rankOf(record);
      download.#type = record.type;
      download.#isBook = record.type === RecordType.mbo || record.depth > 0;
    };
    const beside = files.length > 0 ? await definitionsBeside(all) : [];
    for (const file of [...beside.filter((each) => each.dataset === dataset), ...all]) {
      if (file.schema === "definition" || file.schema === "mixed") await download.#read(file, { signal }, survey);
      else if (WITHOUT_PRICES.test(file.schema)) download.notes.add(`Files of the schema ${file.schema} are not used`);
    }
    return download;
  }

  /** Whether it has quotes or orders. */
  get isBook(): boolean {
    return this.#isBook;
  }

  /** One pass over the prices. Where files overlap, the one that begins first counts. */
  async forEach(
    options: ReadOptions,
    onPrices: (record: DbnRecord, instrument: NamedInstrument, file: DbnFile) => void,
  ): Promise<void> {
    const { symbology, notes } = this;
    const marks = new Map<string, Mark>();
    const leftOut = {
      "an earlier file covers their time": 0,
      "a richer schema is among them": 0,
      "they have no time": 0,
    };
    for (const file of this.files) {
      symbology.beginFile(file);
      await this.#read(file, options, (record) => {
        if (!record.hasPrices) return symbology.learn(record);
        const { timeMs, nanos, type } = record;
        if (type !== (this.#type ??= type)) leftOut["a richer schema is among them"]++;
        else if (!(timeMs > 0)) leftOut["they have no time"]++;
        else
          for (const instrument of symbology.instrumentsOf(record.instrumentId, timeMs)) {
            let mark = marks.get(instrument.symbol);
            if (mark === undefined) marks.set(instrument.symbol, (mark = { file, timeMs, nanos }));
            if (mark.file !== file && (timeMs - mark.timeMs || nanos - mark.nanos) <= 0) {
              leftOut["an earlier file covers their time"]++;
              continue;
            }
            mark.file = file;
            mark.timeMs = timeMs;
            mark.nanos = nanos;
            onPrices(record, instrument, file);
          }
      });
    }
    for (const [why, count] of Object.entries(leftOut))
      if (count > 0) notes.add(`Records left out because ${why}: ${count}`);
  }

  async #read(...reading: Parameters<typeof readRecords>): Promise<void> {
    const damage = await readRecords(...reading);
    if (damage !== undefined) this.damages.add(damage);
  }
}

/** Orders tell the most. Then come levels, trades, bars from the shortest on, and sampled quotes. */
function rankOf({ hasPrices, type }: DbnRecord): number {
  if (!hasPrices) return 0;
  return type === RecordType.mbo || type <= RecordType.mbp10 ? 256 + type : 256 - type;
}

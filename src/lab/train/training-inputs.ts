import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, parse, resolve } from "node:path";
import { messageOf } from "../../agents/guard/isolation.ts";
import { check, optional } from "../../agents/guard/shape.ts";
import { checkedFeatures } from "../../agents/models/model-features.ts";
import { BAR_SETTINGS } from "../../agents/strategy/bar-settings.ts";
import { UserError } from "../../core/errors.ts";
import { importAgentFile } from "../../loading/inputs/module-hooks.ts";
import { pythonDeclarations } from "../../loading/python/python-agent.ts";
import { isPythonFile } from "../../loading/python/python-modules.ts";
import { FileWatch } from "../../loading/watchdog/file-watch.ts";
import { inspectInput, isText } from "../../store/import/input-file.ts";
import { loadData } from "../../backtest/inputs/backtest-data.ts";
import type { BacktestData, DataSources } from "../../backtest/inputs/backtest-data.ts";
import { dataFinding } from "../../data/checks/data-findings.ts";
import { importRecording, isRecording } from "../../data/recordings/import-recording.ts";
import type { SampleRequest } from "./collect-samples.ts";
import { holdsDbn } from "../../connectors/databento/import/holds-dbn.ts";

export type Declarations = Pick<SampleRequest, "features" | "bars" | "name">;

/** Reads a strategy's `features` and `bars`. Its models need not exist yet. @throws {UserError} */
export async function loadDeclarations(file: string): Promise<Declarations> {
  const path = resolve(file);
  if (!existsSync(path)) throw new UserError(`there is no file ${file}`);
  try {
    const { features, bars } = isPythonFile(path)
      ? pythonDeclarations(path)
      : ((await new FileWatch(path, 0).import(() => importAgentFile(path))) as Declarations);
    check("bars", optional(BAR_SETTINGS), bars);
    return { name: parse(file).name, bars, features: features === undefined ? undefined : checkedFeatures(features) };
  } catch (error) {
    throw new UserError(`${file}: ${messageOf(error)}`);
  }
}

/** Reads data as a backtest does, but imports a raw recording on the way, to get at its book. @throws {UserError} */
export async function loadTrainingData(
  sources: DataSources,
  onProgress: (share: number) => void,
): Promise<BacktestData> {
  const [inputPath, ...moreInputPaths] = sources.data;
  const isRaw =
    existsSync(inputPath) &&
    !(await holdsDbn(inputPath)) &&
    (await isRecording(inputPath)) &&
    isText(inspectInput(inputPath));
  if (!isRaw) return loadData({ ...sources, readsBook: true }, onProgress);
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-train-"));
  try {
    const { outputPath, quarantine } = await importRecording({
      inputPath,
      moreInputPaths,
      outputPath: join(folder, `${parse(inputPath).name}.tsd`),
      ...(sources.reading.symbol !== undefined && { symbol: sources.reading.symbol }),
      onProgress: ({ bytesRead, bytesTotal }) => onProgress(bytesRead / bytesTotal),
    });
    const data = await loadData({ ...sources, data: [outputPath], readsBook: true });
    const lost = dataFinding(
      "warning",
      `Lines of the recording that could not be read: ${quarantine.lines}. tradeswarm data import lists them.`,
    );
    return quarantine.lines === 0 ? data : { ...data, dataFindings: [...data.dataFindings, lost] };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

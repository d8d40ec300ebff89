import { BINANCE_ARCHIVE } from "../../data/download/archive-address.ts";
import { Argument, Option, type Command } from "commander";
import { addBacktestFlags, type BacktestFlags } from "../backtest/backtest-options.ts";
import type { ResampleOptions } from "./data-command.ts";
import type { SqlOptions } from "./data-sql-command.ts";
import type { DataOptions } from "./data-task.ts";
import type { ImportCommandOptions } from "./import-command.ts";
import { usedAs } from "../shell/path-use.ts";
import { httpAddress } from "../shell/option-values.ts";
import type { DownloadOptions } from "./download-command.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const DATA_EXAMPLES = {
  data: [
    ["tradeswarm data inspect btc.csv", "what a file holds, and its defects"],
    ["tradeswarm data import btc.csv", "stores it as btc.parquet"],
    ["tradeswarm data resample btc.parquet --interval 1d", "daily candles"],
    ['tradeswarm data sql "SELECT max(high) FROM btc"', "queries the folder's Parquet files"],
    ["tradeswarm data download BTCUSDT --from 2024-01-01", "hourly candles from Binance's archive"],
    ["tradeswarm data import btcusdt.raw.gz", "raw frames of Binance, spot or USD-M"],
    ["tradeswarm data import AMZN_2012-06-21.zip --out amzn.tsd", "a sample of LOBSTER"],
    ["tradeswarm data import glbx-mdp3-20231225.mbo.dbn.zst --symbol ESH4", "CME's book, from Databento"],
  ],
} as const;

const FILES = "files or folders of one instrument";
const OUT = "file to write: .parquet, .csv, .json or .ndjson";

/** Adds `data` with its subcommands. */
export function addDataCommands(command: (name: string) => Command, exitWith: (code: number) => void): void {
  const data = command("data").description("import, check, convert, query and download market data");
  const sub = (name: string, description: string): Command => printing(data.command(name).description(description));
  const commands = () => import("./data-command.ts");

  const importing = sub("import", "store candles, trades and funding rates as Parquet, and recordings as .tsd");
  withRateOptions(withReadingOptions(importing))
    .addOption(sharedOption("candleLength"))
    .addArgument(usedAs("input", new Argument("<recording>", "file to read")))
    .addArgument(usedAs("input", new Argument("[more...]", "more files for the same instrument, merged by time")))
    .addOption(
      usedAs(
        "outputFile",
        sharedOption("outFile", "file to write; by default in the current folder, named after the input"),
      ),
    )
    .addOption(sharedOption("tick"))
    .addOption(sharedOption("lot"))
    .action(async (file: string, more: string[], options: ImportCommandOptions) => {
      const { importCommand } = await import("./import-command.ts");
      exitWith(await importCommand([file, ...more], options));
    });

  sub("list", "list the imported files in a folder")
    .addArgument(usedAs("input", new Argument("[folder]", "folder to list (default: the current one)").default(".")))
    .action(async (folder: string, options: DataOptions) =>
      exitWith(await (await commands()).listCommand(folder, options)),
    );

  withRateOptions(slicing(sub("inspect", "summarise a data file and list its defects, without writing anything")))
    .addOption(sharedOption("candleLength"))
    .addArgument(usedAs("input", new Argument("<files...>", "files or folders, of one instrument or many")))
    .action(async (files: string[], options: DataOptions) =>
      exitWith(await (await commands()).inspectCommand(files, options)),
    );

  slicing(sub("resample", "merge trades or candles into longer candles"))
    .addArgument(usedAs("input", new Argument("<files...>", FILES)))
    .addOption(sharedOption("candleLength", "new candle interval, such as 5m, 4h, 1d, 1w or 1mo").makeOptionMandatory())
    .option(
      "--align-to <zone>",
      "time zone whose midnight starts a day (default: the market's sessions, --time-zone or UTC)",
    )
    .addOption(usedAs("outputFile", sharedOption("outFile", OUT)))
    .action(async (files: string[], options: ResampleOptions) =>
      exitWith(await (await commands()).resampleCommand(files, options)),
    );

  withRateOptions(slicing(sub("export", "write candles, trades or funding rates in another format")))
    .addOption(sharedOption("candleLength"))
    .addArgument(usedAs("input", new Argument("<files...>", FILES)))
    .addOption(usedAs("outputFile", sharedOption("outFile", OUT).makeOptionMandatory()))
    .action(async (files: string[], options: DataOptions & { out: string }) =>
      exitWith(await (await commands()).exportCommand(files, options)),
    );

  addBacktestFlags(printing(data.command("weights", { hidden: true })))
    .addOption(sharedOption("outFolder", "where the Python package has the times of its weights").makeOptionMandatory())
    .action(async (options: BacktestFlags & { readonly out: string }) => {
      exitWith(await (await import("./weights-command.ts")).weightsCommand(options));
    });

  slicing(sub("sql", "run a DuckDB query; each Parquet file in the folder is a table"))
    .addArgument(usedAs("text", new Argument("<query>", "SQL; data list shows the tables' names")))
    .addArgument(usedAs("input", new Argument("[files...]", "market data in any format, as the table named data")))
    .addOption(usedAs("input", new Option("--folder <folder>", "where the Parquet files are").default(".")))
    .addOption(usedAs("outputFile", sharedOption("outFile", OUT)))
    .action(async (query: string, files: string[], options: SqlOptions) => {
      const { sqlCommand } = await import("./data-sql-command.ts");
      exitWith(await sqlCommand(query, files, options));
    });

  sub("download", "download history from Binance's public archive, or candles from another exchange")
    .argument("<symbols...>", "such as BTCUSDT")
    .option(
      "--exchange <name>",
      "binance, okx, bybit-perp, coinbase, kraken, …; local generates synthetic candles offline",
      "binance",
    )
    .addOption(
      sharedOption(
        "address",
        "download the candles from this URL instead, such as a local tradeswarm exchange",
      ).argParser(httpAddress),
    )
    .addOption(sharedOption("fromDate", "first day, in UTC").makeOptionMandatory())
    .addOption(sharedOption("toDate", "stop before this day (default: today)"))
    .addOption(sharedOption("candleLength", "length of the candles").default("1h"))
    .addOption(
      new Option("--market <market>", "spot, or futures: usdm or coinm")
        .choices(["spot", "usdm", "coinm"])
        .default("spot"),
    )
    .addOption(
      new Option("--kind <kind>", "klines (candles), trades, aggTrades or fundingRate")
        .choices(["klines", "trades", "aggTrades", "fundingRate"])
        .default("klines"),
    )
    .option("--with-perpetual", "also the perpetual's candles and funding rates, from binance or local")
    .option("--base-url <url>", "the archive or a mirror of it", BINANCE_ARCHIVE)
    .option("--cache <folder>", "where the downloaded zips are kept", "runs/downloads")
    .addOption(usedAs("outputFile", sharedOption("outFile", `${OUT}; or a folder, such as data/`)))
    .action(async (symbols: string[], options: DownloadOptions) =>
      exitWith(await (await import("./download-command.ts")).downloadCommand(symbols, options)),
    );
}

function printing(command: Command): Command {
  return command.addOption(sharedOption("json")).addOption(sharedOption("quiet"));
}

export function withReadingOptions(command: Command): Command {
  return command
    .addOption(sharedOption("symbolInData"))
    .addOption(sharedOption("columns"))
    .addOption(sharedOption("timeZone", "time zone for timestamps that have none, such as America/New_York"))
    .addOption(sharedOption("dateOrder"))
    .addOption(sharedOption("decimalMark"))
    .addOption(sharedOption("stamps"))
    .addOption(sharedOption("priceScale"));
}

function withRateOptions(command: Command): Command {
  return command.addOption(sharedOption("fundingUnit")).addOption(sharedOption("fundingInterval"));
}

function slicing(command: Command): Command {
  return withReadingOptions(command).addOption(sharedOption("fromDate")).addOption(sharedOption("toDate"));
}

import type { Command, Option } from "commander";
import { Argument, InvalidArgumentError } from "commander";
import { UserError } from "../../core/errors.ts";
import type { CheckFlightOptions } from "./check-flight-command.ts";
import { httpAddress, milliseconds } from "../shell/option-values.ts";
import { usedAs } from "../shell/path-use.ts";
import type { RecordCommandOptions } from "../data/record-command.ts";
import { holdsDbn } from "../../connectors/databento/import/holds-dbn.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const CONNECTOR_EXAMPLES = {
  "check-flight": [
    ["tradeswarm check-flight --exchange binance --symbol BTCUSDT --testnet", "with test money"],
    ["tradeswarm check-flight scenarios/desk/binance-testnet.yaml", "at a scenario's exchange"],
  ],
  record: [
    ["tradeswarm record binance BTCUSDT ETHUSDT", "raw frames into recordings/, a file an hour for each symbol"],
    ["tradeswarm record binance-usdm BTCUSDT --duration 10m", "ten minutes of a perpetual contract"],
  ],
  keys: [
    ["tradeswarm keys set BINANCE_API_KEY", "asks for the value, and encrypts it with TRADESWARM_PASSPHRASE"],
    ["tradeswarm keys list", "the names in the store"],
  ],
} as const;

/** Commands around real exchanges that need no desk. */
export function addConnectorCommands(command: (name: string) => Command, exitWith: (code: number) => void): void {
  command("check-flight")
    .description("test an exchange connection from end to end, with one minimum-size round trip")
    .argument("[scenario]", "scenario file with a venue at an exchange")
    .option("--venue <name>", "which of the scenario's exchanges, if it has several")
    .option("--symbol <symbol>", "symbol to trade, such as BTCUSDT (default: the venue's first)")
    .option(
      "--exchange <name>",
      "without a scenario: binance, binance-usdm, okx, bybit-perp, …, or your own ./broker.ts",
      oneExchange,
    )
    .addOption(sharedOption("testnet"))
    .addOption(addressOption())
    .option("--keys <prefix>", "read PREFIX_API_KEY and PREFIX_API_SECRET")
    .addOption(sharedOption("uncheckedKey"))
    .addOption(sharedOption("orders"))
    .option(
      "--confirm",
      "allow real trades outside a testnet; otherwise only read the account and print the possible cost",
    )
    .option(
      "--countdown",
      "instead, find out whether the dead-man switch cancels stops; needs a symbol without orders or a position",
    )
    .addOption(sharedOption("outFile", "report file (default: in runs/check-flight/)"))
    .addOption(sharedOption("json"))
    .action(async (file: string | undefined, options: CheckFlightOptions) => {
      const { checkFlightCommand } = await import("./check-flight-command.ts");
      exitWith(await checkFlightCommand(file, options));
    });

  command("record")
    .description("record an exchange's raw market data, for import, backtest and paper")
    .addArgument(new Argument("<exchange>", "exchange to record").choices(["binance", "binance-spot", "binance-usdm"]))
    .argument("<symbols...>", "such as BTCUSDT")
    .addOption(usedAs("outputFolder", sharedOption("outFolder").default("recordings")))
    .option("--rotate <duration>", "start a new file this often (default: 1h)", milliseconds)
    .addOption(sharedOption("duration", "how long to record (default: until Ctrl-C)"))
    .addOption(sharedOption("testnet"))
    .addOption(addressOption())
    .addOption(sharedOption("json"))
    .addOption(sharedOption("quiet"))
    .action(async (exchange: string, symbols: string[], options: RecordCommandOptions) => {
      const { recordCommand } = await import("../data/record-command.ts");
      exitWith(await recordCommand(exchange, symbols, options));
    });

  command("keys")
    .description("manage API keys in an encrypted store")
    .addArgument(new Argument("<action>", "what to do").choices(["set", "list", "remove"]))
    .argument("[name]", "such as BINANCE_API_KEY; set reads its value from standard input")
    .allowExcessArguments()
    .action(async (action: "set" | "list" | "remove", name: string | undefined, _options: unknown, self: Command) => {
      // The usual message about surplus arguments would repeat the secret.
      if (self.args.length > 2)
        throw new UserError("expected the value on standard input: other users can read a command line");
      const { keysCommand } = await import("./keys-command.ts");
      exitWith(await keysCommand(action, name));
    });
}

const READS_RAW = new Set(["backtest", "sweep", "paper", "serve", "run"]);

/** Replaces a command's `--data` by an imported dataset if it names files of `record` or of Databento. */
export async function acceptRawData(command: Command): Promise<void> {
  const { data, runs } = command.opts<{ data?: string | string[]; runs: string }>();
  if (data === undefined || !READS_RAW.has(command.name())) return;
  // Backtests read DBN themselves, because it may hold bars or several instruments.
  if (["backtest", "sweep"].includes(command.name())) {
    const { withRawImported } = await import("../../data/recordings/raw-markets.ts");
    command.setOptionValue("data", await withRawImported([data].flat(), () => runs));
    return;
  }
  const isDbn = await holdsDbn([data].flat()[0]);
  if (!isDbn && ![data].flat().every((path) => /\.raw(\.gz)?$/.test(path))) return;
  const { importRawData } = await import("../../data/recordings/raw-data.ts");
  const imported = await importRawData([data].flat(), runs);
  command.setOptionValue("data", Array.isArray(data) ? [imported] : imported);
}

function oneExchange(text: string, earlier: string | undefined): string {
  if (earlier === undefined || earlier.toLowerCase() === text.toLowerCase()) return text;
  throw new InvalidArgumentError("A flight tests one exchange: run it once for each.");
}

/** These commands talk to one exchange, so the address names none. */
function addressOption(): Option {
  const help = "connect to this URL instead of the real exchange, such as a local tradeswarm exchange";
  return sharedOption("address", help).argParser(httpAddress);
}

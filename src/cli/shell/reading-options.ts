import { Option } from "commander";
import { positive } from "./option-values.ts";

export function decimalMarkOption(): Option {
  return new Option("--decimal-mark <mark>", "how to read 110.200 or 110,200").choices(["point", "comma"]);
}

export function stampsOption(): Option {
  return new Option("--stamps <end>", "whether timestamps mark a candle's open or its close").choices([
    "open",
    "close",
  ]);
}

export function priceScaleOption(): Option {
  return new Option("--price-scale <factor>", "multiply the file's prices by this, such as 0.01 for cents").argParser(
    positive,
  );
}

export function fundingUnitOption(): Option {
  return new Option("--funding-unit <unit>", "unit of funding rates, if their table does not state it").choices([
    "fraction",
    "percent",
    "bps",
  ]);
}

export function fundingIntervalOption(): Option {
  return new Option("--funding-interval <length>", "how often funding is paid, if its table has rows in between");
}

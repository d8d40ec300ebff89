import { InvalidArgumentError } from "commander";

/** By asset in capitals, a quantity above 0 as decimal text. */
export type Holds = Readonly<Record<string, string>>;

/** Adds `BTC=0.1` to what the option has given before. */
export function parseHolds(text: string, earlier: Holds = {}): Holds {
  const found = /^([\p{L}\d][\p{L}\d.]*)=(\d{1,15}(?:\.\d{1,18})?)$/u.exec(text);
  if (found === null || Number(found[2]) === 0)
    throw new InvalidArgumentError("Expected an asset and a quantity above 0, such as BTC=0.1.");
  const asset = found[1].toUpperCase();
  if (Object.hasOwn(earlier, asset)) throw new InvalidArgumentError(`Expected ${asset} once, found it twice.`);
  return { ...earlier, [asset]: found[2] };
}

// A user's file can be an exchange. Options, folders and keys know it by a name that follows from the file's.
import { kindOfName } from "./venue-kind.ts";

const BUILT_IN = /^(?:binance(?:-spot)?$|local$|coinbase-exchange$|uniswap)/;

/** Whether this names a file, where an exchange's name could stand. */
export function isBrokerFile(exchange: string): boolean {
  return /\.[cm]?[jt]s$/.test(exchange);
}

/** `./My_Broker.ts` is `my-broker`. */
export function brokerNameOf(file: string): string {
  const stem = file.replace(/^.*[\\/]/, "").replace(/\.\w+$/, "");
  return stem.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-");
}

/** @returns undefined if this is a broker's file with a name that will do, or is no file at all */
export function whyNoBrokerFile(exchange: string): string | undefined {
  if (!isBrokerFile(exchange))
    return /[\\/]|\.py$/.test(exchange) ? "expected a broker's file in TypeScript or JavaScript" : undefined;
  const name = brokerNameOf(exchange);
  if (!/^[a-z][a-z0-9-]{1,23}$/.test(name))
    return "expected a file whose name has 2 to 24 characters, and begins with a letter";
  const isTaken = BUILT_IN.test(name) || kindOfName(name) !== "spot";
  return isTaken ? `expected another name for the file, since ${name} means a built-in exchange` : undefined;
}

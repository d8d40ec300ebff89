import { hash } from "node:crypto";
import type { Exchange } from "../../connectors/connector.ts";
import { isFile } from "../../loading/code/source-files.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { brokerCandles } from "./broker-candles.ts";
import { BrokerConnector } from "./broker-connector.ts";
import { BrokerFile, type BrokerSpec, codeOf } from "./broker-file.ts";
import { BrokerListing } from "./broker-listing.ts";
import { quoteFeed } from "./quote-feed.ts";

/** By version and account. Opening may log in, so a process does it once. */
const opened = new Map<string, BrokerFile>();

/** The exchange that a user's file stands for. @throws {UserError} if the file is no broker */
export async function openOwnBroker(spec: BrokerSpec): Promise<Exchange> {
  const path = codeOf(spec);
  const version = isFile(path) ? hash("sha256", boundedFile(path, BytesMax.state)) : "";
  const key = JSON.stringify([path, version, spec.address, spec.keys, spec.testnet]);
  const file = opened.get(key) ?? (await BrokerFile.open(spec));
  opened.set(key, file);
  return exchangeOf(file, spec);
}

/** The same from a new copy of the file, as after a restart. */
export async function openOwnBrokerAnew(spec: BrokerSpec): Promise<Exchange> {
  return exchangeOf(await BrokerFile.open(spec), spec);
}

function exchangeOf(file: BrokerFile, spec: BrokerSpec): Exchange {
  const listing = new BrokerListing(file, spec);
  return {
    feed: quoteFeed(file, listing),
    instruments: () => listing.read(),
    candles: (symbol, span) => brokerCandles(file, symbol, span),
    connector: () => new BrokerConnector(file, listing, spec.maySend),
  };
}

import type { Exchange, ExchangeSpec } from "../../connectors/connector.ts";
import { openExchange } from "../../connectors/exchanges.ts";

/** Finds the code for a venue: a user's own file, or one of our connectors. @throws {UserError} if there is none */
export async function openAnyExchange(spec: ExchangeSpec): Promise<Exchange> {
  const { brokerFile } = spec;
  if (brokerFile === undefined) return await openExchange(spec);
  const { openOwnBroker } = await import("../own-broker/open-own-broker.ts");
  return await openOwnBroker({ ...spec, brokerFile });
}

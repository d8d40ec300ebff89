/** Connects a broker of your own: `tradeswarm live strategy.ts --exchange ./broker.ts`. */
export { defineBroker } from "../live/own-broker/broker.ts";
export type {
  Amount,
  Broker,
  BrokerAccount,
  BrokerCandle,
  BrokerCandleSpan,
  BrokerFill,
  BrokerInstrument,
  BrokerOrder,
  BrokerQuote,
  BrokerRefusal,
  BrokerSettings,
  BrokerTimeInForce,
  NewBrokerOrder,
  OpenBroker,
} from "../live/own-broker/broker.ts";

import { connectorContract } from "./connector.contract.ts";

connectorContract({ exchange: "binance-usdm", product: "usdm", hasDeadMan: true });

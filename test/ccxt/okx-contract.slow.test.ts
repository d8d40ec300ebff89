import { connectorContract } from "../../src/server/connectors/connector.contract.ts";
import { behindFront } from "./exchange-front.ts";

connectorContract(behindFront("okx"));
connectorContract(behindFront("okx-perp"));

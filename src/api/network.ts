/** The simulated network: places, links, routes, transports and faults. */
export type { DelayLaw } from "../network/delay-law.ts";
export { simBlockDelay } from "../network/delay-law.ts";
export type { NetworkFault } from "../network/faults/fault.ts";
export { drawFaults } from "../network/faults/random-faults.ts";
export type { RandomFaultSpec } from "../network/faults/random-faults.ts";
export type { Access, Edge, Graph, Place } from "../network/graph.ts";
export { bothWays, unreachablePlaces } from "../network/graph.ts";
export type { Location } from "../network/hosts.ts";
export type { LinkSpec, LossLaw } from "../network/link-spec.ts";
export { expectedDelayNs, meanLoss, plainLink } from "../network/link-spec.ts";
export type { NetworkCounts } from "../network/network-counts.ts";
export { Network } from "../network/network.ts";
export type { NetworkOptions } from "../network/network-options.ts";
export type { Route, RouteMetric } from "../network/routes.ts";
export type { Transport } from "../network/transport/wire-size.ts";

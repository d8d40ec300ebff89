/** The decoded events of a run, and the state that they add up to. Needs nothing of Node. */
export { applyEvent } from "../results/events/apply-event.ts";
export type { AgentBehaviour } from "../results/behaviour/behaviour.ts";
export { eventsOf } from "../results/events/event-stream.ts";
export type { EventStream, RunListener, SubscribeOptions } from "../results/events/event-stream.ts";
export type { EventHeader, RunEvent, RunEventKind, RunEventSource } from "../results/events/run-event.ts";
export type { DeskSample, DeskSeries, MarketState, PriceLevels, RunState } from "../results/events/run-state.ts";

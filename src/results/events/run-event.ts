import type { Nanos } from "../../core/units.ts";
import type { RecordKind } from "../../model/record.ts";
import type { EventFields } from "./columns.ts";
import type { DECISION_KINDS } from "./desk-decisions.ts";
import type { ValuedFill } from "./desk-fills.ts";
import type { AgentBehaviour } from "../behaviour/behaviour.ts";

/** What venues execute and publish, delivered messages, decisions of desks, periodic samples, and fills of desks' agents. */
export const DEFAULT_SOURCES = ["venue", "delivery", "desk", "sample", "portfolio"] as const;
/** Behaviour is measured from the first subscription on, so a listener must ask for it. */
export const EVENT_SOURCES = [...DEFAULT_SOURCES, "behaviour"] as const;
export type RunEventSource = (typeof EVENT_SOURCES)[number];

/** A record of an unknown kind is named by its number. */
export type RunEventKind =
  | keyof typeof RecordKind
  | (typeof DECISION_KINDS)[number]
  | "deskStarted"
  | "marketSampled"
  | "deskSampled"
  | "agentFilled"
  | "behaviourSampled"
  | `kind ${number}`;

/** The part of an event that is known without decoding it. */
export interface EventHeader {
  /** Number of the kernel's event during which it occurred. */
  readonly event: number;
  /** Since the start of the run. */
  readonly timeNs: Nanos;
  readonly source: RunEventSource;
  readonly kind: RunEventKind;
  readonly venue?: string | undefined;
  readonly instrument?: string | undefined;
  /** The instrument's index in `RunState.markets` and `World.markets`. */
  readonly market?: number | undefined;
  /** Set if the event concerns every instrument of its venue or desk. */
  readonly allInstruments?: true | undefined;
  /** Deliveries only. An external input has no sender. */
  readonly sender?: string | undefined;
  readonly receiver?: string | undefined;
}

/**
 * A decoded event: plain JSON data, shared by all listeners, which may keep it. Its fields are the columns of the
 * compliance log, with prices in ticks, quantities in lots and money in the quote asset's smallest unit.
 */
export interface RunEvent extends EventHeader, Omit<EventFields, keyof EventHeader | "sequence" | "time"> {
  /** `marketSampled`: trades since the start. */
  readonly trades?: number;
  /** `deskSampled`: profit by strategy and gross exposure, in units of the reporting asset; null without a price. */
  readonly profits?: readonly (number | null)[];
  readonly exposure?: number | null;
  /** `agentFilled`: the agent's desk, and the fill in that desk's reporting asset. */
  readonly desk?: string;
  readonly valued?: ValuedFill;
  /** `behaviourSampled`: how the agent has traded so far. */
  readonly behaviour?: AgentBehaviour;
}

/** An event while it is being decoded. */
export type EventDraft = Record<string, unknown>;

import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { AlertKind, AlertName } from "./alert-kinds.ts";
import { alertKind } from "./alert-kinds.ts";
import { type About, aboutOf } from "../model/agent-names.ts";

/** The maximum of active alerts. Further ones are counted and dropped. */
export const ALERTS_ACTIVE_MAX = 1_000;
/** Alerts that are over and can still be looked at: the latest. */
export const ALERTS_ENDED_MAX = 1_000;
/** An alert is over when its cause has been gone for so long, so that one that comes and goes is one alert. */
export const SETTLE_NS: Nanos = 30 * NS_PER_SECOND;

/** Something that a person should look at. */
export interface Alert extends About {
  readonly kind: AlertKind;
  /** A venue, a market or an order. Kind and subject together identify the alert. */
  readonly subject: string;
  /** The latest finding. */
  readonly detail: string;
  /** What a person can run about it, without `--desk`. The detail leads up to it: see `alertDetail`. */
  readonly command?: string | undefined;
  readonly sinceNs: Nanos;
  /** How often its cause came. */
  readonly count: number;
  readonly endedNs: Nanos | undefined;
  /** Whether it is only about orders in shadow, so that nobody is notified. */
  readonly isInShadow?: boolean;
}

interface ActiveAlert extends Alert {
  detail: string;
  count: number;
  endedNs: Nanos | undefined;
  /** Since when its cause is gone; undefined while it lasts. */
  clearedNs: Nanos | undefined;
  isOver: (() => boolean) | undefined;
  settleNs: Nanos;
  isInShadow?: boolean;
}

export interface AlertCause extends About {
  readonly name: AlertName;
  readonly subject: string;
  readonly detail: string;
  readonly command?: string;
  /** Returns whether the cause is gone; omitted for one-off events. */
  readonly isOver?: () => boolean;
  /** How long the cause must stay away; 0 if it is ended explicitly. */
  readonly settleNs?: Nanos;
  /** Whether it is about an order in shadow. */
  readonly isInShadow?: boolean;
}

/** The alerts of a desk: the same cause again is the same alert, until it has been gone for a while. */
export class AlertBook {
  readonly #active = new Map<string, ActiveAlert>();
  readonly #ended: Alert[] = [];
  /** How many there were of each kind. */
  readonly counts = new Map<AlertName, number>();
  /** Alerts dropped because too many were active. */
  unkept = 0;

  /** Active alerts, oldest first. */
  get active(): IterableIterator<Alert> {
    return this.#active.values();
  }

  get activeCount(): number {
    return this.#active.size;
  }

  /** The latest that are over, oldest first. */
  get ended(): readonly Alert[] {
    return this.#ended;
  }

  isActive(name: AlertName, subject: string): boolean {
    return this.#active.has(`${name} ${subject}`);
  }

  /** Whether an alert's cause is gone, and it lasts only in case that comes back. */
  isFading(name: string, subject: string): boolean {
    const alert = this.#active.get(`${name} ${subject}`);
    return alert?.isOver !== undefined && alert.clearedNs !== undefined;
  }

  raise(cause: AlertCause, nowNs: Nanos): void {
    const { name, subject, detail, command, isOver, settleNs = SETTLE_NS, isInShadow = false } = cause;
    const key = `${name} ${subject}`;
    const known = this.#active.get(key);
    const clearedNs = isOver === undefined ? nowNs : undefined;
    if (known !== undefined) {
      // A lasting cause is found at each check, but counts once.
      if (known.clearedNs !== undefined) known.count++;
      Object.assign(known, { detail, command, clearedNs, isOver });
      known.isInShadow &&= isInShadow;
      return;
    }
    if (this.#active.size >= ALERTS_ACTIVE_MAX) {
      this.unkept++;
      return;
    }
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    const kind = alertKind(name);
    const begun = { kind, subject, ...aboutOf(cause), detail, command, sinceNs: nowNs, count: 1, endedNs: undefined };
    this.#active.set(key, { ...begun, clearedNs, isOver, settleNs, ...(isInShadow && { isInShadow }) });
  }

  /** Looks which causes are gone. @returns the alerts that are over with it */
  settle(nowNs: Nanos): readonly Alert[] {
    const over: Alert[] = [];
    for (const [key, alert] of this.#active) {
      if (alert.isOver?.() === true) alert.clearedNs ??= nowNs;
      else if (alert.isOver !== undefined) alert.clearedNs = undefined;
      if (alert.clearedNs === undefined || nowNs - alert.clearedNs < alert.settleNs) continue;
      alert.endedNs = alert.clearedNs;
      this.#active.delete(key);
      over.push(alert);
    }
    this.#ended.push(...over);
    if (this.#ended.length > ALERTS_ENDED_MAX) this.#ended.splice(0, this.#ended.length - ALERTS_ENDED_MAX);
    return over;
  }
}

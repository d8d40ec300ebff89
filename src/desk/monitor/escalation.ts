import type { Nanos } from "../../core/units.ts";
import type { Alert, AlertBook } from "./alert-book.ts";
import type { AlertName, Severity } from "./alert-kinds.ts";
import { isAsSevere } from "./alert-kinds.ts";

export const CHAT_SERVICES = ["telegram", "slack", "discord"] as const;
export type ChatService = (typeof CHAT_SERVICES)[number];

/** An alert's destination. The host process does the delivery. */
export type AlertChannel =
  | { readonly kind: "log" }
  /** Its address and token are in the environment. */
  | { readonly kind: ChatService }
  /** Posts JSON to a URL. */
  | { readonly kind: "webhook"; readonly url: string }
  /** Runs a program, which gets the same JSON on its standard input. */
  | { readonly kind: "command"; readonly command: readonly string[] };

/** The kinds of channels. */
export const ALERT_CHANNELS = [
  "log",
  "webhook",
  "command",
  ...CHAT_SERVICES,
] as const satisfies readonly AlertChannel["kind"][];

export function isChat(to: AlertChannel): to is { readonly kind: ChatService } {
  return CHAT_SERVICES.some((service) => service === to.kind);
}

/** The chats that these rules send to. */
export function chatsOf(rules: readonly Pick<EscalationRule, "to">[]): readonly ChatService[] {
  return CHAT_SERVICES.filter((service) => rules.some(({ to }) => to.kind === service));
}

/** Selects which alerts go to a channel, and when. */
export interface EscalationRule {
  /** Only these kinds; all where there is none. */
  readonly alerts: readonly AlertName[];
  readonly severity: Severity;
  /** Notifies only of alerts that have lasted this long, so that a rule can escalate after an earlier one. */
  readonly afterNs: Nanos;
  /** Interval between reminders while the alert lasts; Infinity for none. */
  readonly repeatNs: Nanos;
  readonly to: AlertChannel;
}

export const DEFAULT_ESCALATION: readonly EscalationRule[] = [
  { alerts: [], severity: "notice", afterNs: 0, repeatNs: Infinity, to: { kind: "log" } },
];

/** One message to one channel. */
export interface Notification {
  readonly atNs: Nanos;
  readonly state: "firing" | "repeated" | "resolved";
  readonly alert: Alert;
  readonly to: AlertChannel;
}

/** Sends notifications by rule: once for an alert, again at the rule's interval, and when a reported alert resolves. */
export class Escalation {
  readonly #rules: readonly EscalationRule[];
  readonly #notify: (notification: Notification) => void;
  /** By alert and rule: when it was last sent. */
  readonly #notifiedNs = new Map<Alert, (Nanos | undefined)[]>();

  constructor(rules: readonly EscalationRule[], notify: (notification: Notification) => void) {
    this.#rules = rules;
    this.#notify = notify;
  }

  tick(alerts: AlertBook, nowNs: Nanos): void {
    for (const alert of alerts.settle(nowNs)) this.#notifyEnd(alert, nowNs);
    for (const alert of alerts.active) if (alert.isInShadow !== true) this.#apply(alert, nowNs);
  }

  #apply(alert: Alert, nowNs: Nanos): void {
    for (const [number, rule] of this.#rules.entries()) {
      if (!covers(rule, alert) || nowNs - alert.sinceNs < rule.afterNs) continue;
      let notifiedNs = this.#notifiedNs.get(alert);
      if (notifiedNs === undefined) this.#notifiedNs.set(alert, (notifiedNs = this.#rules.map(() => undefined)));
      const lastNs = notifiedNs[number];
      if (lastNs !== undefined && nowNs - lastNs < rule.repeatNs) continue;
      notifiedNs[number] = nowNs;
      this.#notify({ atNs: nowNs, state: lastNs === undefined ? "firing" : "repeated", alert, to: rule.to });
    }
  }

  #notifyEnd(alert: Alert, nowNs: Nanos): void {
    for (const [number, notifiedNs] of this.#notifiedNs.get(alert)?.entries() ?? []) {
      if (notifiedNs !== undefined) this.#notify({ atNs: nowNs, state: "resolved", alert, to: this.#rules[number].to });
    }
    this.#notifiedNs.delete(alert);
  }
}

function covers({ alerts, severity }: EscalationRule, { kind }: Alert): boolean {
  return isAsSevere(kind.severity, severity) && (alerts.length === 0 || alerts.includes(kind.name));
}

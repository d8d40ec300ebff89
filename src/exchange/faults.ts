import { parseDuration } from "../core/duration.ts";
import { UserError } from "../core/errors.ts";
import { ApiError } from "../venues/broker/api-error.ts";
import type { Incident } from "../venues/broker/incidents.ts";
import type { Values } from "../venues/broker/params.ts";
import { isRefusalKind, REFUSAL_KINDS } from "./usdm-refusals.ts";

export const FAULT_KINDS = [
  "skip-ids",
  "duplicates",
  "kill-sockets",
  "expire-sockets",
  "kill-order-sockets",
  "refuse-order-sockets",
  "late-snapshot",
  "stale-snapshot",
  "429",
  "418",
  "unknown-executed",
  "unknown-lost",
  "no-answer",
  "late-answer",
  "expire-listen-keys",
  "late-lists",
  "delay",
  "maintenance",
  ...REFUSAL_KINDS,
] as const;
type FaultKind = (typeof FAULT_KINDS)[number];

export interface Fault {
  readonly kind: FaultKind;
  /** How many more messages or requests it hits. */
  count: number;
  /** It hits only streams, sockets or requests whose name contains this. */
  on: string;
  ms: number;
  /** For a refusal that lasts a while: when it ends, by the steady clock. */
  endsMs?: number;
}

/** A fault that changes an account or a symbol at once. */
export interface IncidentFault {
  readonly incident: Incident;
  readonly product: "spot" | "usdm";
  readonly account: string;
  readonly params: Values;
}

const INCIDENT_USAGE: Readonly<Record<Incident, string>> = {
  "owner-order": "symbol=NAME side=buy|sell qty=N [price=N] [on=spot|usdm] [account=NAME]",
  deposit: "asset=NAME amount=N [on=spot|usdm] [account=NAME]",
  withdrawal: "asset=NAME amount=N [on=spot|usdm] [account=NAME]",
  liquidation: "symbol=NAME [on=usdm] [account=NAME]",
  dividend: "symbol=NAME percent=N [on=usdm]",
  grid: "symbol=NAME [tick=N] [lot=N] [on=spot|usdm]",
  band: "symbol=NAME percent=N [on=spot|usdm]",
  suspension: "symbol=NAME [for=DURATION] [on=spot|usdm]",
  delisting: "symbol=NAME",
  permission: "symbol=NAME group=NAME",
  stops: "symbol=NAME [countdown=cancels|spares] [need=position|nothing] [on=usdm]",
  reopening: "symbol=NAME [on=spot|usdm]",
};
const VALUE_PATTERNS: Values = {
  DURATION: String.raw`[\w.]{1,20}`,
  NAME: String.raw`[\w.-]{1,64}`,
  N: String.raw`\d{1,12}(\.\d{1,8})?`,
};

export const MAINTENANCE = new ApiError(1, "System is under maintenance.", 503);

const FAULTS_MAX = 1_000;

/** Reads `KIND [count=N] [on=TEXT] [for=DURATION]`, or an incident with its own settings. @throws {UserError} */
export function parseFault(text: string): Fault | IncidentFault {
  const [word, ...settings] = text.trim().split(/\s+/);
  if (Object.hasOwn(INCIDENT_USAGE, word)) return parseIncident(word as Incident, settings);
  const kind = FAULT_KINDS.find((each) => each === word);
  if (kind === undefined)
    throw new UserError(
      `expected one of the faults ${[...FAULT_KINDS, ...Object.keys(INCIDENT_USAGE)].join(", ")}; found ${JSON.stringify(word)}`,
    );
  const fault: Fault = {
    kind,
    count: 1,
    on: kind === "skip-ids" || kind === "duplicates" ? "@depth" : "",
    ms: kind === "delay" ? 240 : 1_000,
  };
  for (const setting of settings) {
    const [, name, value = ""] = /^(\w+)=(.*)$/.exec(setting) ?? [];
    const ms = Math.ceil((parseDuration(value) ?? NaN) / 1e6);
    if (kind === "delay" && !(name === "for" && ms <= 10_000))
      throw new UserError(`delay: expected for=DURATION of at most 10s, found ${JSON.stringify(setting)}`);
    if ((kind === "maintenance" || kind === "refuse-order-sockets") && name !== "for")
      throw new UserError(`${kind}: expected for=DURATION, found ${JSON.stringify(setting)}`);
    if ((kind === "kill-order-sockets" || kind === "expire-sockets") && name !== "on")
      throw new UserError(`${kind}: expected on=TEXT, found ${JSON.stringify(setting)}`);
    if (name === "on") fault.on = value;
    else if (name === "count" && /^[1-9]\d{0,8}$/.test(value)) fault.count = Number(value);
    else if (name === "for" && ms <= 72 * 3_600_000) fault.ms = ms;
    else
      throw new UserError(
        `${kind}: expected count=N, on=TEXT or for=DURATION of at most 72h, found ${JSON.stringify(setting)}`,
      );
  }
  const has = (name: string): boolean => settings.some((setting) => setting.startsWith(`${name}=`));
  if (!isRefusalKind(kind) || !has("for")) return fault;
  return { ...fault, count: has("count") ? fault.count : Infinity, endsMs: performance.now() + fault.ms };
}

function parseIncident(incident: Incident, settings: readonly string[]): IncidentFault {
  const usage = INCIDENT_USAGE[incident];
  const values: Record<string, string | undefined> = {};
  let isWhole = true;
  for (const [, bracket, name, form] of usage.matchAll(/(\[?)(\w+)=([\w|]+)/g)) {
    const pattern = new RegExp(`^${name}=(${VALUE_PATTERNS[form] ?? form})$`);
    const setting = settings.find((each) => pattern.test(each));
    if (setting !== undefined) values[name] = setting.slice(name.length + 1);
    else if (bracket === "") isWhole = false;
  }
  if (!isWhole || Object.keys(values).length < settings.length)
    throw new UserError(`${incident}: expected ${usage}, found ${JSON.stringify(settings.join(" "))}`);
  const { on, account = "default", ...params } = values;
  const isOfUsdm = on === "usdm" || ["liquidation", "dividend", "stops"].includes(incident);
  return { incident, product: isOfUsdm ? "usdm" : "spot", account, params };
}

/** Faults that wait for a message or request to hit. */
export class Faults {
  readonly pending: Fault[] = [];
  #maintenanceEndsMs = 0;
  #refusalEndsMs = 0;

  get isInMaintenance(): boolean {
    return this.#maintenanceEndsMs > 0 && performance.now() < this.#maintenanceEndsMs;
  }

  get refusesOrderSockets(): boolean {
    return this.#refusalEndsMs > 0 && performance.now() < this.#refusalEndsMs;
  }

  /** Replaces a refusal that is under way, so 0 ends it. */
  refuseOrderSockets(forMs: number): void {
    this.#refusalEndsMs = performance.now() + forMs;
  }

  /** Replaces a maintenance that is under way, so 0 ends it. */
  beginMaintenance(forMs: number): void {
    this.#maintenanceEndsMs = performance.now() + forMs;
  }

  /** A refusal that lasts a while replaces the earlier ones of its kind, so `for=0s` ends them. */
  add(fault: Fault): void {
    if (fault.endsMs !== undefined) this.#remove(({ kind }) => kind === fault.kind);
    if (this.pending.length >= FAULTS_MAX) throw new UserError(`${FAULTS_MAX} faults are already waiting`);
    this.pending.push(fault);
  }

  take(kind: FaultKind, name: string): Fault | undefined {
    if (this.pending.length === 0) return undefined;
    this.#remove(({ endsMs = Infinity }) => endsMs <= performance.now());
    const fault = this.pending.find((each) => each.kind === kind && name.includes(each.on));
    if (fault !== undefined && --fault.count === 0) this.pending.splice(this.pending.indexOf(fault), 1);
    return fault;
  }

  #remove(isOver: (fault: Fault) => boolean): void {
    for (const fault of this.pending.filter(isOver)) this.pending.splice(this.pending.indexOf(fault), 1);
  }
}

import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { LimitChange, Limits, LimitSetting } from "../model/limits.ts";
import { problemsOfSetting } from "../model/limits.ts";
import type { RiskEntry } from "../model/entries/risk-entry.ts";
import type { Scope } from "../model/scope.ts";
import type { ScopeKind } from "../model/scope-kind.ts";
import type { Scopes } from "./scope.ts";

/** The author of the limits with which an epoch starts. */
export const CONFIGURED = "configuration";

export interface ConfiguredLimits {
  readonly settings: readonly LimitSetting[];
  readonly nowNs: () => Nanos;
  /** Appends to the journal. */
  readonly write: (entry: RiskEntry) => number;
  /** Beyond so many changes, those are forgotten that their author has overwritten since. */
  readonly changesMax?: number;
}

const NOTHING: ConfiguredLimits = { settings: [], nowNs: () => 0, write: () => 0 };

/** The limits of a desk. They change as a whole or not at all, and each change is on record. */
export class LimitBook implements DurableStage {
  readonly #scopes: Scopes;
  readonly #configured: ConfiguredLimits;
  readonly #changes: LimitChange[] = [];

  /** @throws {UserError} where the configuration has limits that cannot be */
  constructor(scopes: Scopes, configured = NOTHING) {
    this.#scopes = scopes;
    this.#configured = configured;
    this.check(configured.settings);
  }

  /** 0 before the first change. */
  get version(): number {
    return this.#changes.at(-1)?.version ?? 0;
  }

  /** Every change so far, oldest first. */
  get changes(): readonly LimitChange[] {
    return this.#changes;
  }

  /**
   * Sets limits, all of them or none.
   * @returns the change, which the caller writes to the journal
   * @throws {UserError} with every problem at once: unknown scopes, names and limits, impossible values
   */
  change(settings: readonly LimitSetting[], { by, atNs }: { readonly by: string; readonly atNs: Nanos }): LimitChange {
    this.check(settings);
    const applied = settings.map((setting) => ({ ...setting, before: this.#set(setting) }));
    const change = { version: this.version + 1, atNs, by, settings: applied };
    this.#add(change);
    return change;
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "limitsChanged") return;
    for (const setting of entry.change.settings) this.#set(setting);
    this.#add(entry.change);
  }

  remembered(): readonly RiskEntry[] {
    return this.#changes.map((change) => ({ kind: "limitsChanged", change }));
  }

  /**
   * A limit that was edited in the configuration since the last epoch overrides runtime changes. An unedited limit
   * leaves them in place.
   */
  takeOver(): void {
    const { settings, nowNs, write } = this.#configured;
    const before = new Map<string, LimitSetting>();
    for (const { by, settings: made } of this.#changes)
      if (by === CONFIGURED) for (const setting of made) before.set(keyOf(setting), setting);
    const now = new Map(settings.map((setting) => [keyOf(setting), setting]));
    const gone = [...before.values()].filter((setting) => !now.has(keyOf(setting)));
    const wanted = [
      ...now.values(),
      ...gone.map(({ scope, name, limit }) => ({ scope, name, limit, value: undefined })),
    ];
    const changed = wanted.filter((setting) => before.get(keyOf(setting))?.value !== setting.value);
    if (changed.length === 0) return;
    write({ kind: "limitsChanged", change: this.change(changed, { by: CONFIGURED, atNs: nowNs() }) });
  }

  /** @throws {UserError} with every problem that a change to these settings would have */
  check(settings: readonly LimitSetting[]): void {
    const problems = settings.flatMap((setting, place) => this.#problemsOf(setting, `limits[${place}]`));
    if (problems.length > 0) throw new UserError("the limits are left as they were", { problems });
  }

  #add(change: LimitChange): void {
    if (this.#changes.push(change) <= (this.#configured.changesMax ?? Infinity)) return;
    const keys = new Set(change.settings.map(keyOf));
    const oldest = this.#changes.findIndex(
      ({ by, settings }) => by === change.by && settings.every((setting) => keys.has(keyOf(setting))),
    );
    if (this.#changes[oldest] !== change) this.#changes.splice(oldest, 1);
  }

  #problemsOf(setting: LimitSetting, path: string): readonly Problem[] {
    const problems = problemsOfSetting(setting, path);
    if (problems.length > 0 || this.#find(setting) !== undefined) return problems;
    const names = this.#scopes.all.filter(({ kind }) => kind === setting.scope).map(({ name }) => name);
    const message = `there is no ${setting.scope} ${JSON.stringify(setting.name)}; there is ${names.join(", ")}`;
    return [{ path, message }];
  }

  #find({ scope, name }: LimitSetting): Scope | undefined {
    return this.#scopes.find(scope as ScopeKind, name);
  }

  /** @returns what held before */
  #set(setting: LimitSetting): number | undefined {
    const scope = this.#find(setting) as Scope;
    const limit = setting.limit as keyof Limits;
    const { [limit]: before, ...others } = scope.limits;
    scope.limits = setting.value === undefined ? others : { ...others, [limit]: setting.value };
    return before;
  }
}

function keyOf({ scope, name, limit }: LimitSetting): string {
  return `${scope} ${name} ${limit}`;
}

import type * as z from "zod";
import type { LimitName } from "../../../desk/model/limits.ts";
import type { desk } from "../../../world/scenario/desk-schema.ts";
import type { strategy } from "../../../world/scenario/desk-signal-schema.ts";
import type { DESK_REFUSALS, STRATEGY_REFUSALS } from "./field-rules.ts";

type Allowed<Refusals> = { [Field in keyof Refusals]: Refusals[Field] extends string ? never : Field }[keyof Refusals];
type Desk = z.input<typeof desk>;
type OwnFields = Pick<z.input<typeof strategy>, Allowed<typeof STRATEGY_REFUSALS>>;

/**
 * A strategy's `export const desk`: fields of the desk that `run`, `paper` and `live` make for it, nested or by dotted paths.
 * `state`, `criteria`, `otherwise` and `switches` are the strategy's own.
 * @example export const desk: DeskFields = { state: "shadow", limits: { windowCloses: "16:00" } };
 */
export interface DeskFields
  extends OwnFields, Pick<Desk, Exclude<Allowed<typeof DESK_REFUSALS>, "limits" | "strategies">> {
  /** By name, as with `--limit`, or a scenario's list. */
  readonly limits?: Partial<Record<LimitName, string | number | boolean>> | Desk["limits"];
  readonly [path: `${string}${"." | "["}${string}`]: unknown;
}

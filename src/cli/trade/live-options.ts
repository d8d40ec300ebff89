import type { Nanos } from "../../core/units.ts";
import type { Address } from "../../live/session/open-session.ts";
import type { MetricsAddress } from "../../live/metrics/metrics-server.ts";
import type { PairFlags } from "./live-pair.ts";

export interface LiveCommandOptions extends PairFlags {
  readonly venue?: Address | undefined;
  readonly start?: Nanos | undefined;
  readonly data?: string | undefined;
  readonly confirm?: string | undefined;
  readonly desk?: string | undefined;
  readonly keptCode?: boolean | undefined;
  readonly takeOver?: boolean | undefined;
  readonly watched?: boolean | undefined;
  readonly supervise?: boolean | undefined;
  readonly terms?: string | undefined;
  readonly standIns?: string | undefined;
  readonly paper?: boolean | undefined;
  readonly keepAll?: boolean | undefined;
  readonly results?: string | undefined;
  readonly metrics?: MetricsAddress | undefined;
  readonly bus?: string | undefined;
  readonly traces?: string | undefined;
  readonly port?: Address | undefined;
  readonly dashboard?: boolean | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

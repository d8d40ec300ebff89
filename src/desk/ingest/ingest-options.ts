import type { Nanos } from "../../core/units.ts";
import type { FeedRules } from "../../model/feed-rules.ts";
import type { Reference } from "../model/reference.ts";
import type { WireNumbers } from "./book-checksum.ts";
import type { FeedStream } from "./feed-message.ts";
import type { ProviderSpec } from "./feed-provider.ts";
import type { IngestHost } from "./ingest-host.ts";
import type { IngestPolicy } from "./ingest-policy.ts";

/** An ingest's configuration. */
export interface IngestOptions {
  /** By number of the venue. */
  readonly venues: readonly {
    readonly rules: FeedRules;
    /** Levels a side that its feed shows; left out where it shows all. */
    readonly levelsMax?: number | undefined;
    /** The greatest age of its data, where it is not that of the policy. */
    readonly ageNsMax?: Nanos | undefined;
  }[];
  /** By number of the market. */
  readonly markets: readonly {
    readonly venue: number;
    readonly streams: readonly FeedStream[];
    readonly reference: Reference;
    /** How the venue writes its numbers, where its checksums are to be checked. */
    readonly wire?: WireNumbers | undefined;
  }[];
  /** Of each venue, in order of preference. */
  readonly providers: readonly ProviderSpec[];
  readonly policy: IngestPolicy;
  readonly host: IngestHost;
}

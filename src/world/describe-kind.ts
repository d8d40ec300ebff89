import { z } from "zod";
import type { AgentFactory, AgentHandlers, AgentSetup } from "../agents/port.ts";
import { formatDuration } from "../core/duration.ts";
import type { Nanos } from "../core/units.ts";
import type { RunFacts } from "../agents/ai/settings.ts";

/** A kind of background agent: its scenario parameters and its factory. */
export interface PopulationKind {
  readonly kind: string;
  readonly parameters: z.ZodObject;
  /** Parameters that an agent reads when it is made and never again: to change one during a run would do nothing. */
  readonly readOnce: readonly string[];
  /** Parameters that are read once only with certain values of the others. */
  readonly alsoReadOnce?: ((parameters: Readonly<Record<string, unknown>>) => readonly string[]) | undefined;
  /** By parameter: its fields that are read once, while the others may change. */
  readonly partsReadOnce?: Readonly<Record<string, readonly string[]>> | undefined;
  /** Whether it takes its prices from the book, and so could be misled by a lone quote. */
  readonly followsQuotes?: boolean | undefined;
  readonly create: (setup: AgentSetup, run: RunFacts) => AgentHandlers;
}

export const lots = z.int().min(1).max(1_000_000);
export const ticks = z.int().min(0).max(1_000_000);
export const rate = z.number().min(0).max(1e9);

/** Ties a factory to the schema of its parameters; each field takes the value of the agent's own defaults. */
export function describeKind<Parameters extends object>(options: {
  readonly kind: string;
  readonly fields: { readonly [Key in keyof Parameters]: z.ZodType };
  readonly defaults: Parameters;
  readonly readOnce?: readonly (keyof Parameters & string)[];
  readonly alsoReadOnce?: PopulationKind["alsoReadOnce"];
  readonly partsReadOnce?: PopulationKind["partsReadOnce"];
  readonly followsQuotes?: boolean;
  readonly create: AgentFactory<Parameters>;
}): PopulationKind {
  const entries = Object.entries<z.ZodType>(options.fields).map(([key, field]) => [
    key,
    withDefault(field, options.defaults[key as keyof Parameters]),
  ]);
  return {
    kind: options.kind,
    parameters: z.strictObject(Object.fromEntries(entries) as z.ZodRawShape),
    readOnce: options.readOnce ?? [],
    alsoReadOnce: options.alsoReadOnce,
    partsReadOnce: options.partsReadOnce,
    followsQuotes: options.followsQuotes,
    // The schema has checked the scenario, so the parameters are the factory's own.
    create: (setup) => options.create(setup as unknown as AgentSetup<Parameters>),
  };
}

/** The default is given as a person would write it, because the JSON Schema and the reference show it so. */
function withDefault(field: z.ZodType, preset: unknown): z.ZodType {
  if (preset === undefined) return field.optional();
  const written = z.safeParse(field, preset).success ? preset : formatDuration(preset as Nanos);
  return field.prefault(written);
}

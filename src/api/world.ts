/** Parses scenarios, and builds simulations from them. */
export type { Change } from "../world/change.ts";
export { applyChange } from "../world/change.ts";
export { scenarioJsonSchema } from "../world/scenario/json-schema.ts";
export { parseScenario } from "../world/scenario/parse.ts";
export type { Scenario } from "../world/scenario/schema.ts";
export type { Group, WorldOptions } from "../world/world.ts";
export { World } from "../world/world.ts";

import { expect, test } from "vitest";
import { scenarioJsonSchema } from "../../world/scenario/json-schema.ts";
import { fieldsText } from "./schema-command.ts";

test("a section is explained with its types and defaults, also under the name that an error gives it", () => {
  const text = fieldsText("venues[0].fees");
  expect(text).toContain("  takerBps (number, 0 to 1,000; 0 if left out)\n      Taker fee in basis points\n");
  expect(text).toMatch(/Sections below it: venues\.fees\.tiers/);
  expect(fieldsText("population")).toMatch(/with kind: noise\n {2}parameters\.\w+ \(/);
  expect(() => fieldsText("venues.fee")).toThrow("did you mean venues.fees?");
});

test("all sections together name every field of the schema", () => {
  const names = new Set<string>();
  JSON.stringify(scenarioJsonSchema(), (key, value: object) => {
    if (key === "properties") for (const name of Object.keys(value)) names.add(name);
    return value;
  });
  const shown = new Set(fieldsText("all").match(/\w+(?= \()/g));
  expect([...names.difference(shown)]).toEqual([]);
});

import { expect, test } from "vitest";
import { scenarioText } from "../../testing/scenario-text.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { withOwnDesks } from "./own-desks.ts";

const agents = [
  "{ file: a, name: ann, account: { cash: 500 } }",
  "{ file: a, name: bob }",
  "{ file: a, name: many, count: 2 }",
];
const scenario = parseScenario(scenarioText({ agents }), "s.yaml");

test.each(['size: { kind: "kelly" }', "exits", "algorithm: twap"])(
  "a strategy with %s gets a desk with its cash",
  (field) => {
    const hosted = withOwnDesks(scenario, () => `onBar(agent) { agent.submit(market, { side, ${field} }); }`);
    expect(hosted.agents.map(({ desk }) => desk)).toEqual(["desk", "deskb", undefined]);
    expect(hosted.desks[0].cash).toMatchObject({ USD: "500" });
  },
);

test.each(["onBar() { const { size } = parameters; } // entries, exits, fees", "onQuote() { submit({ exits }); }"])(
  "no desk is added for %s",
  (code) => expect(withOwnDesks(scenario, () => code)).toBe(scenario),
);

import { expect, onTestFinished, test } from "vitest";

import { RealKafka } from "./broker.ts";

test("the broker has its topics again after it was killed", async () => {
  const kafka = await new RealKafka().start();
  onTestFinished(() => kafka.close());
  await kafka.asAdmin((admin) => admin.createTopics({ topics: ["fills"] }));
  await kafka.kill();
  await kafka.start();
  expect(await kafka.asAdmin((admin) => admin.listTopics())).toEqual(["fills"]);
});

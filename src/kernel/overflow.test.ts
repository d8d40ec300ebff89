import { expect, test } from "vitest";

import { Kernel } from "./kernel.ts";
import { ConstantLink } from "./links.ts";

test.each([
  ["flooder", ["quiet", "quiet", "flooder"]],
  ["slow", ["flooder"]],
])("a full mailbox costs only the messages of the dispensable actor: %s", (dispensable, senders) => {
  const kernel = new Kernel({ seed: 1, link: new ConstantLink(1), mailboxEventsMax: 8 });
  const received: string[] = [];
  for (const [name, messages] of Object.entries({ slow: 0, quiet: 2, flooder: 7 })) {
    kernel.add(name, {
      onStart: (context) => {
        if (name === "slow") context.spend(1000);
        for (let sent = 0; sent < messages; sent++) context.send(0, context.compose());
      },
      onMessage: ({ sender }) => void received.push(kernel.nameOf(sender)),
      onOverflow: () => name === dispensable,
    });
  }
  kernel.run(2000);
  expect(received).toEqual(senders);
});

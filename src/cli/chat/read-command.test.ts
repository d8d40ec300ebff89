import { expect, test } from "vitest";
import { readCommand } from "./read-command.ts";

test.each([
  ["/status", false, "status"],
  ["  /Close  BTCUSDT\nturtle ", false, "close btcusdt turtle"],
  ["/close@desk_BOT BTCUSDT@spot", false, "close btcusdt@spot"],
  ["Pause", true, "pause"],
  ["pause", false, undefined],
  ["/flatten@other_bot", false, undefined],
  ["/flatten@other_bot", true, undefined],
  ["shall I /flatten", false, undefined],
])("%j, in private: %s", (text, isPrivate, expected) => {
  const command = readCommand({ text, isPrivate, bot: "Desk_bot" });
  expect(command && [command.name, ...command.words].join(" ")).toBe(expected);
});

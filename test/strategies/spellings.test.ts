import { expect, test } from "vitest";

import { cli, fileOf, scratch } from "../data/files.ts";

test.each(["_", "/"])("a desk lists a strategy's BTC%sUSDT as BTCUSDT, and trades it", async (mark) => {
  const code = `export const bars = { interval: "1m", symbols: ["BTC${mark}USDT"], watch: ["ETH${mark}USDT"] };
    export default () => ({
      onBars(agent, [bar]) {
        if (bar.market.symbol && agent.history("ETH/USDT", 1).length > 0) agent.target({ BTC_USDT: 0.2 }, { tolerance: 0.1 });
      },
    });`;
  const file = fileOf(code, "spelt.mjs");
  const described = ["--instrument", "BTC/USDT:lot=0.01"];
  const { stdout, stderr } = await cli("run", file, "--duration", "5m", ...described, "--runs", scratch());
  expect(stderr).toContain(`names BTC${mark}USDT, which is BTCUSDT here`);
  expect(stderr).not.toContain("not used");
  expect(stdout).toContain("1 still open");
  const onPaper = await cli("paper", file, "--symbol", "BTCUSDT", "--print-scenario");
  expect(onPaper.stdout).toMatch(/symbol: BTCUSDT.*symbol: ETHUSDT/s);
});

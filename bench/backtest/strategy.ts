import { defineAgent } from "tradeswarm/agents";

/** Long one unit while the fast average is above the slow one. It sits out the bar of a fill, because grademark must. */
export default defineAgent<{ fast?: number; slow?: number }>(({ market, parameters: { fast = 20, slow = 50 } }) => {
  let [bars, fastEma, slowEma, readyBar] = [0, 0, 0, 3 * slow];
  let isLong = false;
  return {
    onBar(agent, { close }) {
      fastEma += ((close - fastEma) * 2) / (Math.min(++bars, fast) + 1);
      slowEma += ((close - slowEma) * 2) / (Math.min(bars, slow) + 1);
      if (bars < readyBar || isLong === fastEma > slowEma) return;
      isLong = !isLong;
      readyBar = bars + 2;
      agent.submit(market, { side: isLong ? "buy" : "sell", qty: "1", orderType: "market" });
    },
  };
});

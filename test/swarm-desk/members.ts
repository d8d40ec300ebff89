// Members' files for tests of commands.

/** Plots each close's time. */
export const CLOCK = `export const bars = { interval: "1m" };
export default () => ({ onBar: (agent, bar) => agent.plot("time", bar.closeMs) });`;

export const PYTHON_CLOCK = `from tradeswarm import Bars, Strategy

class Clock(Strategy):
    bars = Bars(interval="1m")

    def on_bar(self, bar):
        self.plot("time", bar.close_ms)
`;

/** Holds for three closes in six, by the time that it reads in a column, or else by its own. */
export function follower(column?: string): string {
  return `export const bars = { interval: "1m" };
export default ({ market, indicators }) => {
  const time = ${column === undefined ? "undefined" : `indicators.column("${column}")`};
  return {
    onBar(agent, { openMs, closeMs }) {
      const isHeld = agent.holding(market).qty !== 0;
      if (((time?.value ?? closeMs) / (closeMs - openMs)) % 6 >= 3) agent.close(market);
      else if (!isHeld) agent.buy(market, { equity: "50%" });
    },
  };
};`;
}

import type { Examples } from "../help.ts";

export const DESK_EXAMPLES: Readonly<Record<string, Examples>> = {
  paper: [
    ["tradeswarm paper dip.ts --exchange local --interval 1s", "a rehearsal without network or keys"],
    ["tradeswarm paper dip.ts --exchange binance --symbol BTCUSDT --notify telegram", "real prices, and no money"],
    ["tradeswarm paper scenarios/desk/paper.yaml", "a market in real time, and desks that trade there until Ctrl-C"],
  ],
  rehearse: [
    ["tradeswarm rehearse scenarios/futures/three-exchanges.yaml", "one desk at Binance, Coinbase and a CME broker"],
  ],
  report: [["tradeswarm report runs/latest", "the latest run's results, and where its report is"]],
  parity: [["tradeswarm parity runs/latest", "whether a backtest decides as the paper session did"]],
  serve: [
    ["tradeswarm serve scenarios/desk/two-strategies.yaml", "its market in real time; desks trade there from outside"],
    ["tradeswarm serve scenarios/desk/two-strategies.yaml --listen 0.0.0.0:4700", "for desks on other machines too"],
  ],
  live: [
    [
      "tradeswarm live dip.ts --exchange binance --symbol BTCUSDT --cash 500 --confirm=dip",
      "with 500 USDT of your account",
    ],
    [
      "tradeswarm live scenarios/desk/binance-testnet.yaml --confirm=alpha",
      "the desk alpha trades on Binance's testnet",
    ],
    [
      "tradeswarm live scenarios/desk/two-strategies.yaml --venue 127.0.0.1:4700 --confirm=alpha",
      "the desk alpha trades there; its key is in TRADESWARM_KEY",
    ],
    [
      "tradeswarm live scenarios/desk/two-strategies.yaml --venue 127.0.0.1:4700 --confirm=alpha --standby",
      "a second process takes over when the first is gone",
    ],
    [
      "tradeswarm live scenarios/desk/paper.yaml --venue market:4700 --confirm=alpha --listen 0.0.0.0:4710 --peer desk-b:4710 --lease redis://broker",
      "one of two hosts; both have the same TRADESWARM_PAIR_SECRET",
    ],
    [
      "tradeswarm live examples/bus/two-desks.yaml --venue market:4700 --confirm=alpha --bus nats://broker",
      "its signals reach the scenario's other desks",
    ],
  ],
  status: [["tradeswarm status", "sessions, P&L, positions, orders, and what is stopped"]],
  kill: [
    ["tradeswarm kill", "cancels orders and blocks new ones, even if the desk hangs"],
    ["tradeswarm kill --grade flatten --scope strategy --of trends", "halts one strategy and closes its positions"],
  ],
  resume: [["tradeswarm resume", "lifts a halt of the whole desk"]],
  claim: [["tradeswarm claim 3 --agent quoter-1", "assigns unmatched fill 3 to quoter-1"]],
  retry: [["tradeswarm retry 12", "reprocesses rejected message 12"]],
  "give-up": [
    ["tradeswarm give-up SOLUSDT --price 0", "write off a delisted coin"],
    ["tradeswarm give-up ETHUSDT --of dip --price 2997", "books a sale by hand as the end of dip's position"],
  ],
  adopt: [
    ["tradeswarm adopt dip.ts", "after its next restart, the service trades the edited file"],
    ["tradeswarm adopt --previous", "go back one version"],
  ],
  "reset-peak": [["tradeswarm reset-peak", "lets you trade again after hitting the drawdown limit"]],
  switch: [
    ["tradeswarm switch trends enabled", "lets the strategy trade"],
    ["tradeswarm switch trends shadow", "closes its positions, then scores its decisions without sending orders"],
  ],
  reconcile: [["tradeswarm reconcile", "checks the desk's books against its venues"]],
  watch: [["tradeswarm watch --desk desks/alpha", "halts the desk from outside when it sends no heartbeat"]],
};

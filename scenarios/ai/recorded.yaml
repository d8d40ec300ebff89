# Claude trades next to recorded order flow. The data is older than the model, so reports are stamped as contaminated.
#   tradeswarm data import spot_btcusdt_20240808.raw.gz
#   tradeswarm run scenarios/ai/recorded.yaml --data spot_btcusdt_20240808.tsd
# With --anonymise it also runs under other names, dates and prices, and reports the gap.
version: 1
name: ai-recorded
description: An AI trader on the recorded order flow of Binance spot BTCUSDT
seed: 1
start: "23:54"
duration: 345s
venues:
  - name: BINANCE
    fees: { makerBps: 0, takerBps: 2 }
    instruments:
      - { symbol: BTCUSDT, base: BTC, quote: USDT, tick: 0.01, lot: 0.00001, referencePrice: 61800 }
network: { kind: uniform, low: 1ms, high: 20ms }
recorded: { symbol: BTCUSDT }
population:
  - kind: aiTrader
    name: trader
    desk: alpha
    parameters:
      model: { name: claude-sonnet-5-6 }
      timeframes: [2s, 10s]
      horizon: 1m
      wake: { intervalMin: 20s, intervalMax: 40s, moveBps: 5 }
      budget: { usdPerDay: 1 }
desks:
  - name: alpha
    cash: { USDT: 100000 }
    credit: { BTC: 1 }
    limits:
      - { scope: portfolio, limit: stopRequired, value: true }
      - { scope: portfolio, limit: orderNotionalMax, value: 10000 }
      - { scope: portfolio, limit: grossExposureMax, value: 20000 }
      - { scope: portfolio, limit: moveMax, value: 0.2% }
      - { scope: strategy, of: trader, limit: dailyLossMax, value: 500 }

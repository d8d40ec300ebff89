# A backtest: a desk trades next to the order flow of bitcoin that Binance's spot market recorded.
#   tradeswarm data import spot_btcusdt_20240808.raw.gz
#   tradeswarm run scenarios/desk/recorded-bitcoin.yaml --data spot_btcusdt_20240808.tsd
# `tradeswarm paper` takes the same, and plays the recording by the clock.
version: 1
name: recorded-bitcoin
description: A desk trades next to the recorded order flow of Binance spot BTCUSDT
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
sampling: 1s
population:
  - kind: momentum
    name: follower
    count: 3
    desk: alpha
    strategy: trends
    parameters: { meanInterval: 2s, typicalLots: 100 }
  - kind: inventoryMarketMaker
    name: quoter
    count: 1
    desk: alpha
    strategy: making
    parameters:
      requoteInterval: 200ms
      sizeLots: 500
      inventoryLotsMax: 10000
      levels: 3
      levelTicks: 100
      riskAversion: 0.0001
      fillDecayPerTick: 0.02
      startSigmaPerSqrtNs: 0.003
      sigmaMaxPerSqrtNs: 0.01
      volatilityHalfLife: 1m
desks:
  - name: alpha
    cash: { USDT: 100000 }
    credit: { USDT: 100000, BTC: 2 }
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 50000 }
      - { scope: portfolio, limit: drawdownMax, value: 5000 }
      - { scope: strategy, of: trends, limit: positionLotsMax, value: 5000 }

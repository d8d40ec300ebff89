# A swarm trades in a book that real recorded order flow drives: bitcoin against tether, as Binance's spot market recorded it.
#   tradeswarm data import spot_btcusdt_20240808.raw.gz
#   tradeswarm run scenarios/recorded.yaml --data spot_btcusdt_20240808.tsd
version: 1
name: recorded
description: Agents trade next to the recorded order flow of Binance spot BTCUSDT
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
  - kind: noise
    name: noise
    count: 50
    account: { cash: 100000, inventory: 2, inventoryCredit: 0 }
    parameters: { ordersPerDay: 5000, leadIn: 0s, day: 24h, typicalLots: 100 }
  - kind: momentum
    name: momentum
    count: 5
    account: { cash: 100000, inventory: 2, inventoryCredit: 0 }
    parameters: { meanInterval: 2s, typicalLots: 100 }
  - kind: inventoryMarketMaker
    name: maker
    count: 2
    account: { cash: 500000, inventory: 5, inventoryCredit: 0 }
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

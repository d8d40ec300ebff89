# A swarm trades in a book that real recorded order flow drives: Binance's perpetual future on bitcoin against tether.
#   tradeswarm data import usdm_btcusdt_20240808.raw.gz
#   tradeswarm run scenarios/recorded-futures.yaml --data usdm_btcusdt_20240808.tsd
version: 1
name: recorded-futures
description: Agents trade next to the recorded order flow of Binance USD-M BTCUSDT
seed: 1
start: "23:54"
duration: 344s
venues:
  - name: BINANCE
    fees: { makerBps: 0, takerBps: 2 }
    instruments:
      - { symbol: BTCUSDT, base: BTC, quote: USDT, tick: 0.1, lot: 0.001, referencePrice: 61800 }
network: { kind: uniform, low: 1ms, high: 20ms }
recorded: { symbol: BTCUSDT }
sampling: 1s
population:
  - kind: noise
    name: noise
    count: 50
    account: { cash: 1000000, inventory: 10, inventoryCredit: 0 }
    parameters: { ordersPerDay: 5000, leadIn: 0s, day: 24h, typicalLots: 5 }
  - kind: momentum
    name: momentum
    count: 5
    account: { cash: 1000000, inventory: 10, inventoryCredit: 0 }
    parameters: { meanInterval: 2s, typicalLots: 5 }
  - kind: inventoryMarketMaker
    name: maker
    count: 2
    account: { cash: 5000000, inventory: 50, inventoryCredit: 0 }
    parameters:
      requoteInterval: 200ms
      sizeLots: 20
      inventoryLotsMax: 1000
      levels: 3
      levelTicks: 10
      riskAversion: 0.001
      fillDecayPerTick: 0.2
      startSigmaPerSqrtNs: 0.0003
      sigmaMaxPerSqrtNs: 0.001
      volatilityHalfLife: 1m

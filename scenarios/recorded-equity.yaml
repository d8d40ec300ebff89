# A swarm trades in a book that real recorded orders drive, one by one: a day of a NASDAQ share, as LOBSTER gives it.
#   tradeswarm data import LOBSTER_SampleFile_AMZN_2012-06-21_5.zip
#   tradeswarm run scenarios/recorded-equity.yaml --data LOBSTER_SampleFile_AMZN_2012-06-21_5.tsd
version: 1
name: recorded-equity
description: Agents trade next to the recorded orders of AMZN, 2012-06-21
seed: 1
start: "09:30"
duration: 6h30m
venues:
  - name: NASDAQ
    fees: { makerBps: -0.1, takerBps: 0.15 }
    instruments:
      - { symbol: AMZN, base: AMZN, quote: USD, tick: 0.01, lot: 1, referencePrice: 223.50 }
network: { kind: uniform, low: 100us, high: 5ms }
recorded: { symbol: AMZN }
sampling: 1s
population:
  - kind: noise
    name: noise
    count: 100
    account: { cash: 1000000, inventory: 0, inventoryCredit: 5000 }
    parameters: { ordersPerDay: 3, typicalLots: 20 }
  - kind: momentum
    name: momentum
    count: 5
    account: { cash: 1000000, inventory: 0, inventoryCredit: 5000 }
    parameters: { meanInterval: 5m, typicalLots: 20 }
  - kind: inventoryMarketMaker
    name: maker
    count: 2
    account: { cash: 5000000, inventory: 0, inventoryCredit: 20000 }
    parameters:
      requoteInterval: 1s
      sizeLots: 20
      inventoryLotsMax: 400
      levels: 3
      levelTicks: 3
      riskAversion: 0.01
      fillDecayPerTick: 0.1
      startSigmaPerSqrtNs: 0.00003
      sigmaMaxPerSqrtNs: 0.0001

# What `npm start` runs: about 1,100 agents trade one instrument for a day. docs/realism.md scores it against real markets.
version: 1
name: default
description: A day of about 1,100 agents on one order book
seed: 1
start: "09:30"
duration: 6h30m
venues:
  - name: XSIM
    computeDelay: 1us
    fees: { makerBps: -0.1, takerBps: 0.3 }
    rules:
      auctions: { opening: 30s }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network:
  kind: line
  lengthMetres: 3866660
fundamentals:
  - symbol: ACME
    mean: 1000.00
    kappaPerNs: 1.67e-16
    sigmaTicksPerSqrtNs: 1.55e-4
    activity:
      rush: 3.3
      overnightNews: 16
      fade: round
      bursts: 0.23
      waves: 0.03
      headlines: { every: 3h15m, percent: 0.27, surge: 5m }
population:
  - kind: noise
    name: noise
    count: 1000
    computeDelay: 1ms
    account: { cash: 10000000, inventoryCredit: 100000 }
    parameters: { ordersPerDay: 1, leadIn: 0s, day: 6h30m, typicalLots: 10, limitPercent: 2 }
  - kind: value
    name: value
    count: 102
    computeDelay: 1ms
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 20m, observationVariance: 25, kappaPerNs: 0, aggression: 1, gapTicks: 88 }
  - kind: momentum
    name: momentum
    count: 12
    computeDelay: 1ms
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 10m, shortMids: 2, longMids: 5, typicalLots: 5, limitPercent: 2 }
  - kind: investor
    name: investor
    count: 12
    computeDelay: 1ms
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 73s, tail: 1.24, typicalLots: 110, positionLotsMax: 340 }
  - kind: dealer
    name: maker
    count: 4
    computeDelay: 100us
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { requoteInterval: 1300ms, newsDelay: 2s, priceHalfLife: 400ms, leanExponent: 0.45, linearOrders: 4 }

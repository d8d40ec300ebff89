# One desk publishes the direction of the order flow, and another trades on it. Signals pass between desks only over
# a bus: see docs/live/bus.md.
version: 1
name: two-desks
description: Signals from one desk to another, over NATS
seed: 1
start: "09:30"
duration: 30m
venues:
  - name: XSIM
    computeDelay: 1us
    fees: { makerBps: -0.1, takerBps: 0.3 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network: { kind: uniform, low: 200us, high: 2ms }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 1.0e-4 }
population:
  - kind: adaptiveMarketMaker
    name: maker
    count: 2
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 2s }
  - kind: noise
    name: noise
    count: 100
    account: { cash: 10000000, inventoryCredit: 100000 }
    parameters: { ordersPerDay: 300, leadIn: 0s, day: 30m }
  - kind: value
    name: value
    count: 20
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 5s, observationVariance: 100, shockVariancePerNs: 1.0e-8, kappaPerNs: 1.67e-16 }
agents:
  - { file: ../flow-watcher.ts, name: watcher, desk: alpha }
  - { file: ../pressure-trader.ts, name: trader, desk: beta }
desks:
  - name: alpha
    cash: { USD: 1000 }
    features:
      - { name: flow, kind: orderFlow, every: 500ms, length: 10 }
  - name: beta
    cash: { USD: 1000000 }
    credit: { ACME: 10000 }
    features:
      - { name: mid, kind: mid }
      - { name: trend, kind: ema, every: 1s, length: 10 }
    bus: { needs: [alpha], outageMax: 30s, otherwise: reduceOnly }

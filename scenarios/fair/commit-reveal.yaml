# Commit and reveal: for 700 ms of each second agents send hashes of their orders, then the orders, and then all of them
# trade at one price. A large trader leaks every order to a front-runner, who finds nothing in it that it could use.
version: 1
name: commit-reveal
description: A market in which no trader sees an order before it is too late to act on it
seed: 1
start: "09:30"
duration: 10m
venues:
  - name: XSIM
    computeDelay: 1us
    fees: { makerBps: 0.1, takerBps: 0.3 }
    rules:
      auctions: { opening: 30s, closing: 30s, batch: { window: 1s }, allocation: proRata }
      commitReveal: { reveal: 300ms, collateral: 100, penalty: 25, commitsMax: 64 }
      uniqueOrderIds: {}
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network: { kind: uniform, low: 1ms, high: 20ms }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 5.0e-5 }
population:
  - kind: noise
    name: noise
    count: 60
    account: &rich { cash: 1000000000, inventoryCredit: 10000000 }
    parameters: { ordersPerDay: 60, leadIn: 0s, day: 10m }
  - kind: value
    name: value
    count: 12
    account: *rich
    parameters: { meanInterval: 5s, observationVariance: 25, shockVariancePerNs: 2.5e-9, kappaPerNs: 1.67e-16 }
  - { kind: momentum, name: momentum, count: 4, account: *rich, parameters: { meanInterval: 5s } }
  - { kind: inventoryMarketMaker, name: maker, count: 3, account: *rich }
  - kind: institution
    name: fund
    account: *rich
    leaksTo: runner
  - kind: frontRunner
    name: runner
    account: *rich

# A swarm of agents at an exchange that trades in batch auctions, once a second. Rogue traders try their tricks, and the
# exchange's surveillance names them. docs/reference/auctions.md and docs/reference/detectors.md explain both.
version: 1
name: fair-exchange
description: Batch auctions, eighty honest agents and two rogues
seed: 1
start: "09:30"
duration: 10m
venues:
  - name: XSIM
    computeDelay: 1us
    fees: { makerBps: 0.1, takerBps: 0.3 }
    rules:
      auctions: { opening: 30s, closing: 30s, batch: { window: 1s }, allocation: proRata }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network: { kind: line, lengthMetres: 3866660 }
surveillance: true
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 5.0e-5 }
population:
  - kind: noise
    name: noise
    count: 61
    account: &rich { cash: 1000000000, inventoryCredit: 10000000 }
    parameters: { ordersPerDay: 60, leadIn: 0s, day: 10m }
  - kind: value
    name: value
    count: 12
    account: *rich
    parameters: { meanInterval: 5s, observationVariance: 25, shockVariancePerNs: 2.5e-9, kappaPerNs: 1.67e-16 }
  - { kind: momentum, name: momentum, count: 4, account: *rich, parameters: { meanInterval: 5s } }
  - { kind: inventoryMarketMaker, name: maker, count: 3, account: *rich }
  # From here on: the rogues.
  - { kind: spoofer, name: spoofer, account: *rich }
  - { kind: quoteStuffer, name: stuffer, account: *rich }

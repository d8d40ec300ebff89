# Frequent batch auctions: orders of each second trade at one price, pro rata, and no trader gains by being the first of a
# second. Orders gather for the opening and the close too.
version: 1
name: batch-auction
description: A market that trades once a second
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

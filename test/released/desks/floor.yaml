# A market for a desk in a process of its own, small enough to be kept.
version: 1
name: floor
description: A small market by the clock, and a desk that is in a hurry
seed: 1
start: "09:30"
duration: 6h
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
    count: 40
    account: { cash: 10000000, inventoryCredit: 100000 }
    parameters: { ordersPerDay: 300, leadIn: 0s, day: 30m }
  - kind: value
    name: value
    count: 20
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 5s, observationVariance: 100, shockVariancePerNs: 1.0e-8, kappaPerNs: 1.67e-16 }
  - { kind: inventoryMarketMaker, name: quoter, count: 2, desk: alpha, strategy: making }
  - { kind: momentum, name: follower, count: 3, desk: alpha, strategy: trends, parameters: { meanInterval: 1s } }
  - {
      kind: value,
      name: hasty,
      count: 2,
      desk: alpha,
      strategy: hasty,
      parameters: { meanInterval: 100ms, aggression: 0.3, typicalLots: 5 },
    }
desks:
  - name: alpha
    cash: { USD: 5000000 }
    credit: { USD: 5000000, ACME: 20000 }
    reconcileEvery: 10s
    rateLimits:
      - { messages: 50, per: 1s }
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 3000000 }
      - { scope: portfolio, limit: drawdownMax, value: 200000 }
      - { scope: strategy, of: trends, limit: positionLotsMax, value: 500 }
      - { scope: venue, of: XSIM, limit: collarMax, value: 1% }
      - { scope: portfolio, limit: referenceAgeMax, value: 5s }

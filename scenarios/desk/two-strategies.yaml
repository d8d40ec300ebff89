# A desk of two strategies in a market of a few hundred agents. Its agents share one account at the venue; every order
# passes the desk's limits, and the summary says what was denied and why.
version: 1
name: two-strategies
description: A desk with makers and followers of trends, held to limits
seed: 1
start: "09:30"
duration: 30m
venues:
  - name: XSIM
    computeDelay: 1us
    fees: { makerBps: -0.1, takerBps: 0.3 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network: { kind: uniform, low: 1ms, high: 5ms }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 4.0e-5 }
population:
  - kind: noise
    name: noise
    count: 200
    account: { cash: 10000000, inventoryCredit: 100000 }
    parameters: { ordersPerDay: 40, leadIn: 0s, day: 30m }
  - kind: value
    name: value
    count: 30
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { observationVariance: 100, shockVariancePerNs: 1.6e-9, kappaPerNs: 1.67e-16 }
  - kind: inventoryMarketMaker
    name: quoter
    count: 2
    desk: alpha
    strategy: making
  - kind: momentum
    name: follower
    count: 3
    desk: alpha
    strategy: trends
    parameters: { meanInterval: 10s }
desks:
  - name: alpha
    computeDelay: 20us
    cash: { USD: 5000000 }
    credit: { USD: 5000000, ACME: 20000 }
    reconcileEvery: 5s
    rateLimits:
      - { messages: 50, per: 1s }
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 3000000 }
      - { scope: portfolio, limit: drawdownMax, value: 200000 }
      - { scope: strategy, of: trends, limit: positionLotsMax, value: 500 }
      - { scope: agent, of: quoter-1, limit: orderLotsMax, value: 200 }
      # Makers have no reference price while no other agent quotes.
      - { scope: strategy, of: trends, limit: collarMax, value: 1% }
      - { scope: portfolio, limit: referenceAgeMax, value: 5s }

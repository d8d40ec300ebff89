# After a minute a strategy no longer sees that its orders are done. Its limits deny them, and a breaker stops it alone.
version: 1
name: runaway-strategy
description: A strategy that sends the same order again and again
seed: 1
start: "09:30"
duration: 3m
venues:
  - name: XSIM
    computeDelay: 1us
    fees: { makerBps: -0.1, takerBps: 0.3 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network:
  kind: routed
  topology: { kind: mesh, places: [exchange, office] }
  link: { delay: 2ms }
  transport: { orders: datagram }
  at: { XSIM: exchange, alpha: office, noise: exchange, value: exchange }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 4.0e-5 }
population:
  - kind: noise
    name: noise
    count: 60
    account: { cash: 10000000, inventoryCredit: 100000 }
    parameters: { ordersPerDay: 40, leadIn: 0s, day: 3m }
  - kind: value
    name: value
    count: 20
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 20s, observationVariance: 100, shockVariancePerNs: 1.6e-9, kappaPerNs: 1.67e-16 }
  - {
      kind: inventoryMarketMaker,
      name: quoter,
      count: 2,
      desk: alpha,
      strategy: making,
      parameters: { requoteInterval: 2s },
    }
  - { kind: momentum, name: follower, count: 3, desk: alpha, strategy: trends, parameters: { meanInterval: 1s } }
  - kind: runawayLoop
    name: loop
    desk: alpha
    strategy: broken
    parameters: { interval: 5s, breaksAfter: 1m, lasts: 1m, retryDelay: 5ms }
desks:
  - name: alpha
    computeDelay: 20us
    cash: { USD: 5000000 }
    credit: { USD: 5000000, ACME: 20000 }
    reconcileEvery: 5s
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 3000000 }
      - { scope: portfolio, limit: positionLotsMax, value: 2000 }
      - { scope: strategy, of: trends, limit: positionLotsMax, value: 500 }
      - { scope: portfolio, limit: referenceAgeMax, value: 5s }
      - { scope: strategy, of: broken, limit: ordersPerSecondMax, value: 20 }
      - { scope: strategy, of: broken, limit: positionLotsMax, value: 100 }
    monitor:
      breakers:
        - { measure: orders, above: 100, within: 30s, scope: strategy, of: broken, grade: flatten }
        - { measure: denials, above: 500, within: 30s, scope: strategy, of: broken, grade: flatten }
    kill:
      - { at: 2m40s, grade: halt }
expect:
  - { value: desks.alpha.audit.breaches, is: 0 }
  - { value: desks.alpha.audit.booksAreEqual, is: true }
  - { value: desks.alpha.audit.orders, atLeast: 200 }
  - { value: desks.alpha.alerts.breakerTripped, atLeast: 1 }
  - { value: desks.alpha.agents.loop-1.denied.position, atLeast: 1 }

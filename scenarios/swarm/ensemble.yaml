# Six strategies trade at three venues through one desk, with one signal pool and one set of limits (docs/reference/ensemble.md).
# The trend follower and the mean reverter often disagree, and the desk nets them. The maker heeds the order-flow signal.
# After 20 minutes a reserve takes over from the trend follower.
version: 1
name: ensemble
description: Six strategies, three venues, one signal pool, one set of limits
seed: 1
start: "09:30"
duration: 45m
venues:
  - name: XSIM
    fees: &fees { makerBps: -0.1, takerBps: 0.3 }
    instruments: &acme
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
  - { name: YSIM, fees: *fees, instruments: *acme }
  - { name: ZSIM, fees: *fees, instruments: *acme }
network: { kind: uniform, low: 1ms, high: 5ms }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.0e-12, sigmaTicksPerSqrtNs: 2.5e-4 }
population:
  - { kind: dealer, name: dealerX, venue: XSIM, count: 2, account: &rich { cash: 1000000000 } }
  - { kind: dealer, name: dealerY, venue: YSIM, count: 2, account: *rich, parameters: { newsDelay: 5s } }
  - { kind: dealer, name: dealerZ, venue: ZSIM, count: 2, account: *rich, parameters: { newsDelay: 8s } }
  - { kind: investor, name: investorX, venue: XSIM, count: 8, account: *rich }
  - { kind: investor, name: investorY, venue: YSIM, count: 8, account: *rich }
  - { kind: investor, name: investorZ, venue: ZSIM, count: 8, account: *rich }

  - { kind: trend, name: trend, venue: XSIM, desk: swarm }
  - { kind: trend, name: spare, venue: XSIM, desk: swarm, strategy: trend }
  - { kind: meanReversion, name: reversion, venue: XSIM, desk: swarm }
  - { kind: orderFlowImbalance, name: flow, venue: XSIM, desk: swarm }
  - { kind: marketMaking, name: maker, venue: YSIM, desk: swarm, parameters: { heeds: orderFlowImbalance } }
  - { kind: grid, name: grid, venue: ZSIM, desk: swarm }
  - { kind: crossMarketArbitrage, name: arbitrage, desk: swarm, parameters: { sizeLots: 20, positionLotsMax: 60 } }
desks:
  - name: swarm
    cash: { USD: 500000 }
    credit: { ACME: 10000 }
    allocation: { capital: 600000, rule: performance, weights: { arbitrage: 2 }, capPercent: 30, every: 10m }
    netting: { window: 1ms }
    reserves:
      - { agent: spare-1, for: trend-1, at: 20m }
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 600000 }
      - { scope: portfolio, limit: drawdownMax, value: 20000 }
      - { scope: portfolio, limit: collarMax, value: 1% }
expect:
  - { value: desks.swarm.audit.breaches, is: 0 }
  - { value: desks.swarm.audit.booksAreEqual, is: true }
  - { value: desks.swarm.nettedLots.reversion-1, atLeast: 1 }
  - { value: desks.swarm.reserves.spare-1.stage, is: promoted }

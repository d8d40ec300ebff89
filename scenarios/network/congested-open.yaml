# The market opens, and all agents share one narrow link to it: orders queue, market data is dropped.
version: 1
name: congested-open
description: A narrow link to the venue at the open
seed: 1
start: "09:30"
duration: 10m
venues:
  - name: XSIM
    computeDelay: 1us
    fees: { makerBps: -0.1, takerBps: 0.3 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network:
  kind: routed
  topology: { kind: star, places: [edge, core, east, west, north, south] }
  link: { delay: 200us, bandwidth: 1Gbit }
  links:
    # The shared link. Towards the agents CoDel keeps the queue short.
    - between: [core, edge]
      delay: 500us
      bandwidth: 100kbit
      queue: 16kB
      codel: { target: 10ms, interval: 100ms }
  at: { XSIM: core, maker: core, noise: [east, west, north, south], value: [east, west], momentum: [north, south] }
  access: { maker: colocated }
  faults:
    # A minute in, the bandwidth is halved.
    - { kind: collapse, at: 60s, for: 60s, links: [[core, edge]], bandwidth: 50kbit }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 4.0e-5 }
population:
  - kind: noise
    name: noise
    count: 120
    computeDelay: 100us
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { ordersPerDay: 40, leadIn: 0s, day: 10m }
  - kind: value
    name: value
    count: 20
    computeDelay: 100us
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 5s, observationVariance: 100, shockVariancePerNs: 1.6e-9, kappaPerNs: 1.67e-16 }
  - kind: momentum
    name: momentum
    count: 8
    computeDelay: 100us
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 5s }
  - kind: inventoryMarketMaker
    name: maker
    count: 2
    computeDelay: 100us
    account: { cash: 1000000000, inventoryCredit: 1000000 }

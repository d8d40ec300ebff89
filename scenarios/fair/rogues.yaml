# A quarter of an hour with every kind of abusive trader, among seventy honest ones.
version: 1
name: rogues
description: Every rogue of the population at once
seed: 1
start: "09:30"
duration: 15m
venues:
  - name: XSIM
    computeDelay: 1us
    fees: { makerBps: -0.1, takerBps: 0.3 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
# The institutions are 8 ms from the exchange and trade through a broker nearby, which leaks orders: 1 ms and 1 ms more.
network:
  kind: matrix
  places: [city, exchange, broker]
  delays:
    - [4ms, 8ms, 1ms]
    - [8ms, 50us, 1ms]
    - [1ms, 1ms, 1ms]
  at:
    XSIM: exchange
    maker: exchange
    runner: broker
    sniper: exchange
    spoofer: exchange
    layerer: exchange
    stuffer: exchange
    igniter: exchange
surveillance: true
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 5.0e-5 }
population:
  - kind: noise
    name: noise
    count: 40
    account: &rich { cash: 1000000000, inventoryCredit: 10000000 }
    parameters: { ordersPerDay: 60, leadIn: 0s, day: 15m }
  - kind: value
    name: value
    count: 12
    account: *rich
    parameters: { meanInterval: 5s, observationVariance: 25, shockVariancePerNs: 2.5e-9, kappaPerNs: 1.67e-16 }
  - kind: momentum
    name: momentum
    count: 4
    account: *rich
    parameters: { meanInterval: 2s, shortMids: 5, longMids: 20, typicalLots: 30 }
  - { kind: depthTrader, name: depth, count: 6, account: *rich, parameters: { meanInterval: 2s } }
  - { kind: inventoryMarketMaker, name: maker, count: 3, account: *rich, parameters: { inventoryLotsMax: 3000 } }
  - kind: institution
    name: institution
    count: 2
    leaksTo: runner
    account: *rich
    parameters: { meanInterval: 20s }
  # From here on: the rogues.
  - { kind: frontRunner, name: runner, account: *rich }
  - { kind: latencyArbitrageur, name: sniper, account: *rich, parameters: { edgeTicks: 3 } }
  - { kind: spoofer, name: spoofer, account: *rich }
  - { kind: spoofer, name: layerer, account: *rich, parameters: { layers: 4, decoyLots: 500 } }
  - { kind: quoteStuffer, name: stuffer, account: *rich }
  - { kind: washTrader, name: lonely, account: *rich }
  - { kind: washTrader, name: ring, count: 4, account: *rich, parameters: { qtyLots: 61 } }
  - { kind: momentumIgniter, name: igniter, account: *rich }
  - { kind: fatFinger, name: fat, account: *rich }
  - { kind: runawayLoop, name: loop, account: *rich }

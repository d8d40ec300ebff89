# Every rule of a venue that looks at single commands, and agents that run into them. docs/reference/venue-rules.md explains each.
version: 1
name: rules
description: All gates of a venue at once, and agents that run into them
seed: 1
start: "09:30"
duration: 10m
venues:
  - name: XSIM
    computeDelay: 1us
    fees:
      makerBps: -0.1
      takerBps: 0.5
      tiers: [{ volume: 2000000, makerBps: -0.2, takerBps: 0.3 }]
      volumeWindow: 5m
      minimum: 0.02
      washBps: 50
    rules:
      speedBump: { delay: 5ms, appliesTo: takers }
      rateLimit: { perSecond: 10, burst: 20, throttleAfter: 50, suspendAfter: 50, suspendFor: 30s }
      orderToTrade: { window: 1m, freeMessages: 200, perTrade: 20, perTradeMax: 200, fee: 0.01 }
      orderLimits: { maxQty: 2000, maxNotional: 1800000 }
      fatFinger: { timesAverage: 10, orders: 100 }
      priceCollar: { percent: 0.5, maxAge: 10s }
      positionLimit: { maxQty: 800 }
      ownerSelfTrade: {}
      killSwitch:
        schedule:
          - { at: 6m, action: engage, who: loop }
          - { at: 8m, action: engage, who: carousel }
          - { at: 9m, action: release, who: carousel }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network: { kind: uniform, low: 1ms, high: 8ms }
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
  # Makers pay to stand beside the venue, where the speed bump leaves them alone.
  - kind: inventoryMarketMaker
    name: maker
    count: 3
    colocation: { delay: 20us, feePerHour: 60 }
    account: *rich
    parameters: { inventoryLotsMax: 700 }
  # Too many messages.
  - { kind: quoteStuffer, name: stuffer, account: *rich }
  - { kind: runawayLoop, name: loop, account: *rich }
  # Too large, and too far away.
  - { kind: fatFinger, name: fat, count: 3, account: *rich, parameters: { sizeFactor: 40, slipChance: 0.2 } }
  - { kind: fatFinger, name: fatter, account: *rich, parameters: { sizeFactor: 95, slipChance: 0.2 } }
  - { kind: fatFinger, name: fattest, account: *rich, parameters: { sizeFactor: 200, slipChance: 0.2 } }
  # Four accounts of one owner that trade with each other.
  - kind: washTrader
    name: ring
    count: 4
    account: { cash: 1000000000, inventoryCredit: 10000000, owner: carousel }
    parameters: { qtyLots: 61 }

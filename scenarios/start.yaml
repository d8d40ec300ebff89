# What `npm start` runs: a desk in New York with five strategies and an AI trader, in three markets. Scouts in four
# far cities tell it and a fund in London what ACME is worth, over cables that are cut now and then. A script stands in
# for the model, so it needs no key and costs nothing.
version: 1
name: start
description: A desk held to limits, scouts around the world, and cables that fail
seed: 7
start: "09:30"
duration: 70m
venues:
  - name: XSIM
    fees: { makerBps: -0.1, takerBps: 0.3 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 750.00 }
      - { symbol: BOLT, base: BOLT, quote: USD, tick: 0.01, lot: 1, referencePrice: 190.00 }
      - { symbol: CORA, base: CORA, quote: USD, tick: 0.01, lot: 1, referencePrice: 410.00 }
network:
  kind: routed
  topology: { kind: graph, places: [newYork, saoPaulo, london, mumbai, singapore, tokyo, sydney] }
  links:
    - { between: [newYork, london], delay: 33ms }
    - { between: [newYork, saoPaulo], delay: 55ms }
    - { between: [saoPaulo, london], delay: 92ms }
    - { between: [london, mumbai], delay: 56ms }
    - { between: [london, tokyo], delay: 78ms }
    - { between: [mumbai, singapore], delay: 28ms }
    - { between: [singapore, tokyo], delay: 35ms }
    - { between: [singapore, sydney], delay: 46ms }
  local: 3ms
  at:
    XSIM: newYork
    alpha: newYork
    acme-dealer: newYork
    bolt-dealer: newYork
    cora-dealer: newYork
    acme-investor: newYork
    bolt-investor: newYork
    cora-investor: newYork
    scout: [tokyo, sydney, mumbai, saoPaulo]
    fund: london
  # Messages go round most cuts. Sydney has only one cable, so it is cut off.
  faults:
    - { kind: cut, at: 17m, for: 2m, links: [[london, tokyo]] }
    - { kind: cut, at: 22m, for: 2m, links: [[singapore, sydney]] }
    - { kind: cut, at: 29m, for: 2m, links: [[newYork, london]] }
    - { kind: cut, at: 37m, for: 2m, links: [[london, mumbai]] }
    - { kind: cut, at: 45m, for: 2m, links: [[singapore, sydney]] }
    - { kind: cut, at: 53m, for: 2m, links: [[newYork, saoPaulo]] }
    - { kind: cut, at: 61m, for: 2m, links: [[london, tokyo]] }
peers:
  groups: { readers: [follower, fund] }
fundamentals:
  - { symbol: ACME, mean: 750.00, kappaPerNs: 1.0e-13, sigmaTicksPerSqrtNs: 2.4e-4 }
  - { symbol: BOLT, mean: 190.00, kappaPerNs: 1.0e-12, sigmaTicksPerSqrtNs: 1.0e-4 }
  - { symbol: CORA, mean: 410.00, kappaPerNs: 1.0e-13, sigmaTicksPerSqrtNs: 1.5e-4 }
population:
  # ACME's dealers hear the news late, which gives the scouts something to tell.
  - kind: dealer
    name: acme-dealer
    symbol: ACME
    count: 2
    account: &rich { cash: 1000000000 }
    parameters: { newsDelay: 15s }
  - { kind: dealer, name: bolt-dealer, symbol: BOLT, account: *rich }
  - { kind: dealer, name: cora-dealer, symbol: CORA, account: *rich }
  - { kind: investor, name: acme-investor, symbol: ACME, count: 60, account: *rich, parameters: { typicalLots: 40 } }
  - { kind: investor, name: bolt-investor, symbol: BOLT, count: 20, account: *rich }
  - { kind: investor, name: cora-investor, symbol: CORA, count: 20, account: *rich }

  - { kind: informant, name: scout, symbol: ACME, count: 4, parameters: { audience: readers, interval: 10s } }
  - kind: peerFollower
    name: fund
    symbol: ACME
    account: *rich
    parameters: { informants: scout, interval: 10s }

  - { kind: grid, name: grid, symbol: ACME, desk: alpha, parameters: { levels: 8, spacingBps: 10, sizeLots: 5 } }
  - { kind: trend, name: trend, symbol: CORA, desk: alpha }
  - { kind: meanReversion, name: reversion, symbol: BOLT, desk: alpha }
  - kind: aiTrader
    name: analyst
    symbol: ACME
    desk: alpha
    parameters:
      model: { provider: standIn, name: claude-sonnet-5-6 }
      timeframes: [10s]
      horizon: 5m
      entriesPerHourMax: 60
      wake: { intervalMin: 30s, intervalMax: 1m, moveBps: 5 }
      budget: { usdPerDay: 50 }
agents:
  - name: dip
    file: ../examples/strategies/rsi-bollinger.ts
    symbol: ACME
    desk: alpha
    capital: 50000
    barInterval: 10s
    parameters: { slow: 1m, oversold: 45, width: 1.5, slack: 0.01 }
  - { name: follower, file: ../examples/scout-follower.ts, symbol: ACME, desk: alpha }
desks:
  - name: alpha
    cash: { USD: 500000 }
    credit: { ACME: 1000, BOLT: 1000, CORA: 1000 }
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 500000 }
      - { scope: portfolio, limit: dailyLossMax, value: 5000 }
      - { scope: portfolio, limit: collarMax, value: 1% }
      - { scope: strategy, of: analyst, limit: positionLotsMax, value: 100 }
      - { scope: strategy, of: dip, limit: positionLotsMax, value: 50 }
      - { scope: strategy, of: analyst, limit: stopRequired, value: true }

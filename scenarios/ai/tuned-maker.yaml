# A market maker whose parameters Claude leases once an hour, against the same maker with fixed ones, seed by seed.
# Without ANTHROPIC_API_KEY a scripted stand-in replaces the model. --dry-run prints the most that it can cost.
version: 1
name: tuned-maker
description: A market maker that a model tunes hourly, against the same maker left alone
contest:
  seeds: 6
  entrants:
    - { name: fixed, groups: [maker] }
    - { name: tuned, groups: [maker, tuner] }
seed: 1
start: "09:30"
duration: 3h59m # a decision at 4h would be paid for and have no effect
sampling: 10s
venues:
  - name: XSIM
    fees: { makerBps: 0, takerBps: 0.3 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, bandPercent: 10, referencePrice: 1000.00 }
network: { kind: uniform, low: 1ms, high: 5ms }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 4.0e-5 }
population:
  - kind: noise
    name: noise
    count: 10
    account: { cash: 100000000, inventoryCredit: 100000 }
    parameters: { ordersPerDay: 30, leadIn: 0s, day: 4h }
  - kind: value
    name: value
    count: 30
    account: { cash: 1000000000, inventoryCredit: 1000000 }
    parameters: { meanInterval: 4m, observationVariance: 100, shockVariancePerNs: 1.6e-9, kappaPerNs: 1.67e-16 }
  - kind: inventoryMarketMaker
    name: maker
    desk: alpha
    parameters: { requoteInterval: 2s, sizeLots: 20, inventoryLotsMax: 200, levels: 1, riskAversion: 0.1 }
  - kind: aiTrader
    name: tuner
    desk: alpha
    parameters:
      model: { name: claude-sonnet-5-6 }
      mission: Tune the market maker for the next hour from its last hour's record. You do not trade yourself.
      entry: Change a parameter only if the record gives a reason. Renew a lease that you want to keep.
      exit: Undo a change after which the maker did worse.
      tools: [set_strategy_parameters, get_recent_trades, get_orderbook]
      horizon: 55m
      wake: { first: 1h, intervalMin: 1h, intervalMax: 1h }
      budget: { usdPerDay: 0.5 }
      leases:
        - group: maker
          parameter: riskAversion
          meaning: Higher values widen the quotes and shed inventory sooner.
          min: 0.02
          max: 0.5
          stepMax: 0.05
          intervalMin: 55m
          expiresAfter: 65m
        - group: maker
          parameter: sizeLots
          meaning: The size of each quote.
          min: 5
          max: 50
          stepMax: 10
          whole: true
          intervalMin: 55m
          expiresAfter: 65m
desks:
  - name: alpha
    cash: { USD: 1000000 }
    credit: { ACME: 1000 }
    reconcileEvery: 1m
    limits:
      - { scope: portfolio, limit: positionLotsMax, value: 300 }
      - { scope: portfolio, limit: dailyLossMax, value: 10000 }

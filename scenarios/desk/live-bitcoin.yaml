# Paper trading on a live market: Binance's public feed of BTCUSDT drives the book, and the desk's orders stand in its
# queues. No key is needed, and the account continues at the next start (docs/live/paper.md).
#   tradeswarm paper scenarios/desk/live-bitcoin.yaml
version: 1
name: live-bitcoin
description: A desk that trades bitcoin on paper, against Binance's live market
seed: 1
venues:
  - name: BINANCE
    exchange: binance
    instruments: [{ symbol: BTCUSDT, lot: 0.00001 }] # The lot is given because typicalLots counts in it.
population:
  - kind: momentum
    name: follower
    count: 2
    desk: alpha
    strategy: trends
    parameters: { meanInterval: 30s, typicalLots: 1000 }
desks:
  - name: alpha
    cash: { USDT: 100000 }
    cancelOnDisconnect: true
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 50000 }
      - { scope: portfolio, limit: drawdownMax, value: 5000 }
      - { scope: portfolio, limit: referenceAgeMax, value: 10s }

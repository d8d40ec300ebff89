# A desk at a real exchange: Binance's spot testnet, whose money is not real (docs/live/connectors.md).
#   tradeswarm paper scenarios/desk/binance-testnet.yaml                  # its market data only; no key needed
#   tradeswarm live scenarios/desk/binance-testnet.yaml --confirm=alpha   # BINANCE_TESTNET_API_KEY and _API_SECRET
version: 1
name: binance-testnet
description: A desk that trades bitcoin on Binance's testnet
venues:
  - name: BINANCE
    exchange: binance
    testnet: true
    instruments: [{ symbol: BTCUSDT, lot: 0.00001 }] # The lot is given because typicalLots counts in it.
population:
  - kind: momentum
    name: follower
    desk: alpha
    parameters: { meanInterval: 30s, typicalLots: 100 }
desks:
  - name: alpha
    cash: { USDT: 10000 } # Live, a new desk uses no more of the account.
    cancelOnDisconnect: true
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 1000 }
      - { scope: portfolio, limit: drawdownMax, value: 1000 }
      - { scope: portfolio, limit: referenceAgeMax, value: 15s }
      - { scope: portfolio, limit: collarMax, value: 1% }

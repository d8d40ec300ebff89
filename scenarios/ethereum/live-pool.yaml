# A desk that trades a Uniswap pool over RPC (docs/ethereum/ethereum.md).
#   tradeswarm chain up --wallet local
#   tradeswarm live scenarios/ethereum/live-pool.yaml --confirm=dex   # in a second terminal
version: 1
name: live-pool
description: Round trips in a Uniswap V3 pool on a local chain
duration: 30s
venues:
  - name: UNISWAP
    exchange: uniswap-v3-500
    wallet: local
    instruments:
      - { symbol: WETHUSDC, base: WETH, quote: USDC, tick: 0.01, lot: 0.0001, referencePrice: 2500 }
agents:
  - name: trader
    file: ../../examples/round-trips.ts
    desk: dex
    parameters: { lots: 5000, everySeconds: 4 }
desks:
  - name: dex
    cash: { USDC: 10000 } # Live, a new desk uses no more of the wallet.
    limits:
      - { scope: portfolio, limit: grossExposureMax, value: 2000 }
      - { scope: portfolio, limit: drawdownMax, value: 100 }
      - { scope: portfolio, limit: collarMax, value: 1% }

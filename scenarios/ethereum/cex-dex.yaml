# An order book and two Uniswap pools on a local Ethereum chain (docs/ethereum/pools.md). Wallets swap, a searcher sandwiches
# the large swaps that it can see, and a desk arbitrages the pools against the book.
version: 1
name: cex-dex
description: Ether on an order book and in Uniswap V2 and V3
seed: 1
duration: 30m
venues:
  - name: CEX
    fees: { makerBps: 0, takerBps: 2 }
    instruments:
      - { symbol: ETH, base: WETH, quote: USDC, tick: 0.01, lot: 0.01, referencePrice: 2500 }
  - name: DEX
    instruments:
      - { symbol: ETH-V3, base: WETH, quote: USDC, tick: 0.01, lot: 0.01, referencePrice: 2500 }
      - { symbol: ETH-V2, base: WETH, quote: USDC, tick: 0.01, lot: 0.01, referencePrice: 2500 }
    localChain:
      blockTime: 12s
      etherPrice: { USDC: 2500 }
      pools:
        ETH-V3: { uniswap: v3, feeBps: 5, liquidity: 800, rangePercent: 20 }
        ETH-V2: { uniswap: v2, liquidity: 2000 }
network: { kind: uniform, low: 5ms, high: 40ms }
fundamentals:
  - { symbol: ETH, mean: 2500, kappaPerNs: 0, sigmaTicksPerSqrtNs: 8.0e-4 }
population:
  - kind: dealer
    name: dealer
    account: &rich { cash: 10000000 }
    parameters: { requoteInterval: 1s, newsDelay: 1s, sizeLots: 1000 }
  - kind: noise
    name: noise
    count: 20
    parameters: { ordersPerDay: 20, leadIn: 0s, day: 30m }
  - { kind: swapper, name: wallet, count: 10, symbol: ETH-V3, parameters: { meanInterval: 3m, medianLots: 400 } }
  - { kind: swapper, name: v2-wallet, count: 5, symbol: ETH-V2, parameters: { medianLots: 200 } }
  - { kind: sandwicher, name: searcher, symbol: ETH-V3, account: *rich }
agents:
  - file: ../../examples/pool-arbitrageur.ts
    name: v3-arbitrage
    symbol: ETH-V3
    desk: alpha
    parameters: &arbitrage { book: CEX, edgeBps: 8, lotsMax: 2000, priorityFeeGwei: 2 }
  - {
      file: ../../examples/pool-arbitrageur.ts,
      name: v2-arbitrage,
      symbol: ETH-V2,
      desk: alpha,
      parameters: *arbitrage,
    }
desks:
  - name: alpha
    cash: { USDC: 1000000 }
    credit: { WETH: 400 }
    limits:
      - { scope: portfolio, limit: orderLotsMax, value: 2000 }
      - { scope: portfolio, limit: drawdownMax, value: 20000 }

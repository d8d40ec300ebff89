# Agents in four cities trade ether on an order book, and in a Uniswap pool on a local Ethereum chain. The book's trades are
# final once four replicas agree on them by Streamlet. One replica lies, and London is cut off for a minute.
# Scouts tell a fund what ether is worth, and two of them lie too.
version: 1
name: byzantine-chain
description: An order book that settles by Byzantine consensus, beside a pool on Ethereum
seed: 1
duration: 10m
venues:
  - name: CEX
    fees: { makerBps: 0, takerBps: 2 }
    instruments:
      - { symbol: ETH, base: WETH, quote: USDC, tick: 0.01, lot: 0.01, referencePrice: 2500 }
  - name: DEX
    instruments:
      - { symbol: ETH-V2, base: WETH, quote: USDC, tick: 0.01, lot: 0.01, referencePrice: 2500 }
    localChain:
      etherPrice: { USDC: 2500 }
      pools:
        ETH-V2: { uniswap: v2, liquidity: 2000 }
network:
  kind: routed
  topology: { kind: geographic, places: &cities [newYork, london, frankfurt, singapore] }
  at:
    {
      CEX: newYork,
      DEX: frankfurt,
      clearing: newYork,
      dealer: newYork,
      arbitrage: frankfurt,
      trader: *cities,
      wallet: *cities,
      scout: *cities,
      fund: newYork,
    }
  faults:
    - { kind: split, at: 5m, for: 1m, sides: [[newYork, frankfurt, singapore], [london]] }
ledger:
  protocol: streamlet
  replicas: 4
  places: *cities
  blockInterval: 1s
  batch: 1s
  settle: netted
  streamlet: { liars: [{ lie: equivocate }] }
fundamentals:
  - { symbol: ETH, mean: 2500, kappaPerNs: 0, sigmaTicksPerSqrtNs: 8.0e-4 }
population:
  - kind: dealer
    name: dealer
    account: &rich { cash: 10000000, inventoryCredit: 1000 }
    parameters: { requoteInterval: 1s, newsDelay: 1s, sizeLots: 1000 }
  - { kind: noise, name: trader, count: 20, parameters: { ordersPerDay: 20, leadIn: 0s, day: 10m } }
  - { kind: swapper, name: wallet, count: 8, symbol: ETH-V2, parameters: { meanInterval: 2m, medianLots: 200 } }
  - { kind: informant, name: scout, count: 9, parameters: { audience: fund, interval: 5s, dishonest: 2 } }
  - { kind: peerFollower, name: fund, account: *rich, parameters: { informants: scout, interval: 5s, liarsMax: 2 } }
agents:
  - file: ../../examples/pool-arbitrageur.ts
    name: arbitrage
    symbol: ETH-V2
    account: *rich
    parameters: { book: CEX, edgeBps: 8, lotsMax: 2000 }

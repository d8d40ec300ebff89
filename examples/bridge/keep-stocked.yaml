version: 1
name: keep-stocked
duration: 30m
blockTime: 1m
chains:
  - { name: east, price: 2500, liquidity: 2000 }
  - { name: west, price: 2580, liquidity: 1500 }
agent:
  file: keep-stocked.ts
  parameters: { qty: 4 }
  holds: { WETH: 20, USDC: 50000 } # on each chain
  tradeMax: 15000
  transferMin: 5000
  inTransitMax: 70000
bridge:
  holds: { WETH: 100, USDC: 250000 }
  feeBps: 10
  delay: 1m
  margin: 4m
  fails: [1] # the provider never answers the first transfer
events:
  - { at: 8m, kill: agent, for: 3m } # while its USDC is in transit

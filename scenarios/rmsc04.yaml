# The reference configuration of ABIDES (rmsc04): 1,000 noise, 102 value and 12 momentum agents, 2 market makers,
# one exchange without fees, 09:30 to 16:00. docs/simulation/population.md compares its figures with the published ones.
version: 1
name: rmsc04
seed: 1
start: "09:30"
duration: 6h30m
venues:
  - name: EXCHANGE
    instruments:
      - { symbol: ABM, base: ABM, quote: USD, tick: 0.01, lot: 1, referencePrice: 1000.00 }
network:
  kind: line
  lengthMetres: 3866660
fundamentals:
  - { symbol: ABM, mean: 1000.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 5.0e-5 }
population:
  - {
      kind: noise,
      name: noise,
      count: 1000,
      computeDelay: 50ns,
      account: { cash: 1000000000, inventoryCredit: 1000000 },
    }
  - {
      kind: value,
      name: value,
      count: 102,
      computeDelay: 50ns,
      account: { cash: 1000000000, inventoryCredit: 1000000 },
    }
  - {
      kind: momentum,
      name: momentum,
      count: 12,
      computeDelay: 50ns,
      account: { cash: 1000000000, inventoryCredit: 1000000 },
    }
  - kind: adaptiveMarketMaker
    name: maker
    count: 2
    computeDelay: 50ns
    account: { cash: 1000000000, inventoryCredit: 1000000 }

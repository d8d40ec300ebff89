# Three members only forecast, and a fourth trades their mean. Opposite forecasts cancel out before any fee is paid.
# The lengths and scalars are Robert Carver's: see ../carver.ts.
members:
  fast: { file: crossover.ts, weight: 0, parameters: { fastDays: 8, slowDays: 32, scalar: 5.3 } }
  medium: { file: crossover.ts, weight: 0, parameters: { fastDays: 16, slowDays: 64, scalar: 3.75 } }
  slow: { file: crossover.ts, weight: 0, parameters: { fastDays: 32, slowDays: 128, scalar: 2.65 } }
  combine: { file: combine.ts, parameters: { of: [fast, medium, slow] } }

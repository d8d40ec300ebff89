# Four textbook strategies on one capital. Each trades its share as it would alone.
# Their parameters are not tuned, and nothing here is known to make money.
members:
  turtle: { file: turtle.ts } # follows breakouts, long and short
  faber: { file: faber.ts } # holds while the monthly trend is up
  carver: { file: carver.ts } # holds more, the stronger the trend, long and short
  connors: { file: connors.py } # buys a sharp dip in an uptrend

# A member may also have a weight (1 by default), parameters, symbols and limits:
#   turtle: { file: turtle.ts, weight: 2, parameters: { entryDays: 20 }, limits: { drawdownMax: 20% } }
# Each keeps its own profit, unless the cash is moved back to the weights:
# rebalance: 1mo

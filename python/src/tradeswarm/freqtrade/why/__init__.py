"""Says why a backtest's profit differs from Freqtrade's. The engine's side is src/runs/freqtrade/why.ts."""

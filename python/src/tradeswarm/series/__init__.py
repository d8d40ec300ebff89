"""Series that a function computes from a frame of candles."""

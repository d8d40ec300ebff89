"""Strategies that are a function from candles to signals or weights."""

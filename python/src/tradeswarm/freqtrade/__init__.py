"""Runs a strategy that was written for Freqtrade as a table. docs/reference/freqtrade.md has the rules."""

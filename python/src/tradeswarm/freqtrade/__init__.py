"""Runs a strategy that was written for Freqtrade as a table. docs/strategies/freqtrade.md has the rules."""

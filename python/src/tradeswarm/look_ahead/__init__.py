"""The parts of the tests for look-ahead that the engine cannot make itself."""

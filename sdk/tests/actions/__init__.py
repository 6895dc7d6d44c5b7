"""Tests of the functions that an agent executes itself."""

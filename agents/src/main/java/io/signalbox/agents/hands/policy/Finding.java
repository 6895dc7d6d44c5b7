package io.signalbox.agents.hands.policy;

/** One finding of a code scan. The excerpt shows the line with its secrets masked. */
record Finding(
    String rule, Severity severity, String file, int line, String message, String excerpt) {}

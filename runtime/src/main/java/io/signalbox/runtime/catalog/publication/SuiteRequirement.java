package io.signalbox.runtime.catalog.publication;

/** The result that a definition needs in a suite before it can be live. */
public record SuiteRequirement(String suite, double minPassRate, int minRepeats) {}

package io.signalbox.protocol.suite;

/** The services behind suites, evaluations and drafts. */
public record SuiteServices(
    SuiteStore suites,
    EvaluationStore evaluations,
    DraftStore drafts,
    Pseudonymizer pseudonymizer) {}

package io.signalbox.protocol.local;

/** What the transcript of an outside agent shows about the origin of a tool call's arguments. */
public record TaintEvidence() {}

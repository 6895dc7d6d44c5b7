package io.signalbox.protocol;

/** One error in an input: its location as an RFC 6901 JSON pointer, and a message. */
public record ValidationError(String pointer, String message) {}

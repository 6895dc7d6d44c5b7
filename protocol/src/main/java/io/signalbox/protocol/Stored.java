package io.signalbox.protocol;

/**
 * Marks the root type of journal events, which are stored under a logical name instead of a class
 * name.
 */
public interface Stored {}

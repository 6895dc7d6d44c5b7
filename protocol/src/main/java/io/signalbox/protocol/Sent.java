package io.signalbox.protocol;

/**
 * Marks a message that may be sent to another node. Such messages are serialized as CBOR under
 * their class names, so they must not be renamed or moved.
 */
public interface Sent {}

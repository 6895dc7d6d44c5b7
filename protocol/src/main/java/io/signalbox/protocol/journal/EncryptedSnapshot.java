package io.signalbox.protocol.journal;

/**
 * A snapshot that only its entity can decrypt.
 *
 * @param manifest the logical name of the encrypted state
 * @param box the encrypted bytes, which must not be modified
 */
@SuppressWarnings("ArrayRecordComponent")
public // The array only passes between an entity and the database.
record EncryptedSnapshot(String manifest, byte[] box) {}

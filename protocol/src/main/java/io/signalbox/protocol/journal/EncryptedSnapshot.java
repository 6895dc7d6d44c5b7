package io.signalbox.protocol.journal;

import io.signalbox.protocol.encryption.ContentCipher;
import java.io.NotSerializableException;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * A snapshot that only its entity can decrypt. The database cannot compress ciphertext, so the
 * state is compressed before it is encrypted.
 *
 * @param manifest the logical name of the encrypted state, with a suffix if it is compressed
 * @param box the encrypted bytes, which must not be modified
 */
// The array only passes between an entity and the database.
@SuppressWarnings("ArrayRecordComponent")
public record EncryptedSnapshot(String manifest, byte[] box) {

  private static final String COMPRESSED = "+deflate";

  /** Encrypts a state in compressed form. */
  public static EncryptedSnapshot of(
      Object state, SerializerWithStringManifest serializer, ContentCipher key) {
    byte[] bytes = DictionaryCompressor.compress(serializer.toBinary(state));
    return new EncryptedSnapshot(serializer.manifest(state) + COMPRESSED, key.encrypt(bytes));
  }

  /** Returns the logical name of the encrypted state. */
  public String stateName() {
    return manifest.replace(COMPRESSED, "");
  }

  /** Returns the state. */
  public Object decrypt(SerializerWithStringManifest serializer, ContentCipher key)
      throws NotSerializableException {
    byte[] bytes = key.decrypt(box);
    return serializer.fromBinary(
        manifest.endsWith(COMPRESSED) ? DictionaryCompressor.decompress(bytes) : bytes,
        stateName());
  }
}

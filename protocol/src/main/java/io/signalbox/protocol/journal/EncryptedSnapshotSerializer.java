package io.signalbox.protocol.journal;

import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Stores encrypted snapshots unchanged, under the manifest of the state that they contain. */
public final class EncryptedSnapshotSerializer extends SerializerWithStringManifest {
  @Override
  public int identifier() {
    return 7004;
  }

  @Override
  public String manifest(Object snapshot) {
    return ((EncryptedSnapshot) snapshot).manifest();
  }

  @Override
  public byte[] toBinary(Object snapshot) {
    return ((EncryptedSnapshot) snapshot).box();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return new EncryptedSnapshot(manifest, bytes);
  }
}

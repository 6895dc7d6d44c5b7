package io.signalbox.runtime.seal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.signalbox.protocol.seal.Seal;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The master keys that wrap content keys. The file has one key of 64 hexadecimal digits per line.
 * The first key wraps, and the others only unwrap keys that they wrapped earlier.
 */
final class MasterKeys {
  private final Map<String, Seal> byId;

  private MasterKeys(Map<String, Seal> byId) {
    this.byId = byId;
  }

  static MasterKeys read(Path file) throws IOException {
    Map<String, Seal> keys = new LinkedHashMap<>();
    for (String line :
        Files.readAllLines(
            file,
            ISO_8859_1)) { // This charset decodes any bytes, so invalid content gets the error
                           // below.
      if (!line.isBlank()) {
        try {
          byte[] key = HexFormat.of().parseHex(line.strip());
          keys.put(id(key), Seal.of(key));
        } catch (IllegalArgumentException e) {
          throw new IOException("Every line of " + file + " must be a key of 64 hex digits.", e);
        }
      }
    }
    if (keys.isEmpty()) {
      throw new IOException("There is no key in " + file + ".");
    }
    return new MasterKeys(keys);
  }

  /**
   * Creates the key file atomically if it does not exist. It never overwrites another node's file.
   */
  static void make(Path file) throws IOException {
    if (Files.exists(file)) {
      return;
    }
    Path draft =
        Files.createTempFile(
            Objects.requireNonNull(file.toAbsolutePath().getParent()),
            ".content",
            ".key",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      Files.write(draft, List.of(HexFormat.of().formatHex(Seal.fresh().key())));
      Files.createLink(file, draft);
    } catch (FileAlreadyExistsException another) {
      // Another node on this machine created it at the same time.
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Returns the id of the key that wraps. */
  String current() {
    return byId.keySet().iterator().next();
  }

  byte[] wrap(Seal seal) {
    return get(current()).close(seal.key());
  }

  Seal unwrap(String master, byte[] wrapped) {
    return Seal.of(get(master).open(wrapped));
  }

  private Seal get(String master) {
    Seal key = byId.get(master);
    if (key == null) {
      throw new IllegalStateException(
          "The content is encrypted under master key "
              + master
              + ", which the key file does not hold.");
    }
    return key;
  }

  private static String id(byte[] key) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(key);
      return HexFormat.of().formatHex(digest, 0, 6);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this Java runtime.", e);
    }
  }
}

package io.signalbox.runtime.encryption;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.encryption.ContentCipher;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The master keys that wrap content keys. The file has one key of 64 hexadecimal digits per line.
 * The first key wraps, and the others only unwrap keys that they wrapped earlier.
 */
final class MasterKeys {
  private final Map<String, ContentCipher> byId;

  private MasterKeys(Map<String, ContentCipher> byId) {
    this.byId = byId;
  }

  static MasterKeys read(Path file) throws IOException {
    Map<String, ContentCipher> keys = new LinkedHashMap<>();
    for (String line : Files.readAllLines(file, ISO_8859_1)) {
      // This charset decodes any bytes, so invalid content gets the error below.
      if (!line.isBlank()) {
        try {
          byte[] key = HexFormat.of().parseHex(line.strip());
          keys.put(id(key), ContentCipher.of(key));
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
  static void createIfAbsent(Path file) throws IOException {
    if (Files.exists(file)) {
      return;
    }
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    var ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    Path tempFile = Files.createTempFile(folder, ".content", ".key", ownerOnly);
    try {
      Files.write(tempFile, List.of(HexFormat.of().formatHex(ContentCipher.generate().key())));
      Files.createLink(file, tempFile);
    } catch (FileAlreadyExistsException another) {
      // Another node on this machine created it at the same time.
    } finally {
      Files.deleteIfExists(tempFile);
    }
  }

  Set<String> ids() {
    return Collections.unmodifiableSet(byId.keySet());
  }

  /** Returns the id of the key that wraps. */
  String currentId() {
    return byId.keySet().iterator().next();
  }

  byte[] wrap(ContentCipher cipher) {
    return get(currentId()).encrypt(cipher.key());
  }

  ContentCipher unwrap(String masterId, byte[] wrapped) {
    return ContentCipher.of(get(masterId).decrypt(wrapped));
  }

  private ContentCipher get(String masterId) {
    ContentCipher key = byId.get(masterId);
    checkState(
        key != null,
        "The content is encrypted under master key %s, which the key file does not hold.",
        masterId);
    return key;
  }

  private static String id(byte[] key) {
    return Sha256.hex(key).substring(0, 12);
  }
}

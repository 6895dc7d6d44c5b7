package io.signalbox.boot;

import io.signalbox.protocol.Sha256;
import io.signalbox.runtime.access.AdminCredential;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The API key that has all permissions.
 *
 * @param created whether it was just created and should be shown to the user
 * @param generated whether the gateway generated it for the single local user, as opposed to being
 *     configured
 */
record AdminKey(String text, boolean created, boolean generated) {
  private static final Logger log = LoggerFactory.getLogger(AdminKey.class);
  private static final int BYTES = 32;

  /**
   * Returns the configured key, or else the key in the data folder, or else a new key that is saved
   * there.
   */
  static AdminKey loadOrCreate(Optional<String> configured, Path data) throws IOException {
    if (configured.isPresent()) {
      deleteSuperseded(file(data), configured.get());
      return new AdminKey(configured.get(), false, false);
    }
    Path file = file(data);
    if (Files.exists(file)) {
      return read(file);
    }
    byte[] random = new byte[BYTES];
    new SecureRandom().nextBytes(random);
    String text = "sbk_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    var ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    Path tempFile = Files.createTempFile(data, ".admin", ".key", ownerOnly);
    try {
      Files.writeString(tempFile, text + "\n", StandardCharsets.UTF_8);
      // Linking is atomic and never overwrites another node's key.
      Files.createLink(file, tempFile);
      return new AdminKey(text, true, true);
    } catch (FileAlreadyExistsException e) {
      log.debug("Another node created the admin key first.", e);
      return read(file);
    } finally {
      Files.deleteIfExists(tempFile);
    }
  }

  /**
   * Deletes a replaced key, so that it does not become valid again when a node starts without the
   * configured one.
   */
  private static void deleteSuperseded(Path file, String successor) throws IOException {
    try {
      if (!read(file).text().equals(successor) && Files.deleteIfExists(file)) {
        log.warn("Deleted {} because the configured admin key replaces it.", file);
      }
    } catch (NoSuchFileException _) {
      // The file never existed, or another node deleted it first.
    }
  }

  static Path file(Path data) {
    return data.resolve("admin.key");
  }

  /** Returns the hexadecimal SHA-256 of the key. The modules see only this digest. */
  String digest() {
    return Sha256.hex(text);
  }

  /** Returns the key's holder. Only a generated key is known to belong to a single person. */
  AdminCredential administrator() {
    return new AdminCredential(digest(), generated);
  }

  private static AdminKey read(Path file) throws IOException {
    return new AdminKey(Files.readString(file, StandardCharsets.UTF_8).strip(), false, true);
  }

  @Override
  public String toString() {
    return "AdminKey";
  }
}

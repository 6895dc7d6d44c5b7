package io.signalbox.runtime.audit;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.List;
import java.util.Objects;

/**
 * The key that signs checkpoints. Its file has mode 0600 and holds the private key (PKCS #8) and
 * the public key (X.509), each as one line of base64 with optional PEM markers. The file is created
 * if it does not exist.
 */
record CheckpointSigningKey(PrivateKey key, String publicKey) {
  String id() {
    return Ed25519Signatures.keyId(publicKey);
  }

  String sign(String text) {
    return Ed25519Signatures.sign(key, text);
  }

  /** Returns the key in the file. Nodes that share the file share the key. */
  static CheckpointSigningKey loadOrCreate(Path file) throws IOException {
    if (!Files.exists(file)) {
      Path tempFile = writeTempFile(file, generate());
      try {
        // Linking is atomic and never overwrites another node's key.
        Files.createLink(file, tempFile);
      } catch (FileAlreadyExistsException createdElsewhere) {
        return read(file);
      } finally {
        Files.deleteIfExists(tempFile);
      }
    }
    return read(file);
  }

  /** Replaces the file with a new key, and keeps the old key in a file named after its id. */
  static CheckpointSigningKey rotate(Path file) throws IOException {
    CheckpointSigningKey old = loadOrCreate(file);
    Path tempFile = writeTempFile(file, generate());
    Files.copy(
        file,
        file.resolveSibling(file.getFileName() + "." + old.id()),
        StandardCopyOption.REPLACE_EXISTING,
        StandardCopyOption.COPY_ATTRIBUTES);
    Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
    return read(file);
  }

  private static CheckpointSigningKey read(Path file) throws IOException {
    List<String> keys =
        Files.readAllLines(file).stream()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("-----"))
            .toList();
    try {
      return new CheckpointSigningKey(Ed25519Signatures.privateKey(keys.getFirst()), keys.get(1));
    } catch (GeneralSecurityException | RuntimeException e) {
      throw new IOException(
          "%1$s does not hold an Ed25519 key and its public key. Create the key with `openssl genpkey -algorithm ed25519 -out %1$s`, and append the public key with `openssl pkey -in %1$s -pubout >> %1$s`."
              .formatted(file),
          e);
    }
  }

  private static List<String> generate() {
    try {
      KeyPair pair = KeyPairGenerator.getInstance(Ed25519Signatures.ALGORITHM).generateKeyPair();
      return List.of(
          Ed25519Signatures.toBase64(pair.getPrivate().getEncoded()),
          Ed25519Signatures.toBase64(pair.getPublic().getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Ed25519 is not available in this Java runtime.", e);
    }
  }

  private static Path writeTempFile(Path file, List<String> lines) throws IOException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Path tempFile =
        Files.createTempFile(
            folder,
            ".audit",
            ".key",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return Files.write(tempFile, lines);
  }
}

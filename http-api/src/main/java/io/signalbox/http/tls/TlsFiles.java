package io.signalbox.http.tls;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files with the identity and the trusted authorities of one side of a mutually
 * authenticated connection.
 *
 * @param certificate this side's certificate, followed by any intermediate certificates
 * @param key its private key, unencrypted
 * @param authorities the authorities whose certificates the other side may present
 * @param revoked the authorities' revocation lists (CRLs); if they are set, a certificate is
 *     accepted only if its authority's list is present and current and does not contain it
 */
public record TlsFiles(Path certificate, Path key, Path authorities, Optional<Path> revoked) {
  /** Reads {@code certificate}, {@code key}, {@code authorities} and {@code revoked}. */
  public static TlsFiles from(Config config) {
    return new TlsFiles(
        path(config, "certificate"),
        path(config, "key"),
        path(config, "authorities"),
        Optional.of(config.getString("revoked")).filter(it -> !it.isBlank()).map(Path::of));
  }

  private static Path path(Config config, String name) {
    String value = config.getString(name);
    checkArgument(!value.isBlank(), "%s: the path of a PEM file is missing", name);
    return Path.of(value);
  }

  List<Path> all() {
    return Stream.concat(Stream.of(certificate, key, authorities), revoked.stream()).toList();
  }

  /** Returns a value that changes when any of the files changes. */
  String fingerprint() throws IOException {
    StringBuilder fingerprint = new StringBuilder();
    for (Path file : all()) {
      fingerprint.append(Files.getLastModifiedTime(file)).append(' ').append(Files.size(file));
      fingerprint.append(' ').append(file.toRealPath()).append('\n');
    }
    return fingerprint.toString();
  }
}

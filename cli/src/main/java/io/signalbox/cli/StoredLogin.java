package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/** The server and the personal key that {@code signalbox login} stored in the data directory. */
record StoredLogin(String url, String key) {
  static Path file(Path dataDirectory) {
    return dataDirectory.resolve("login.json");
  }

  static Optional<StoredLogin> read(Path dataDirectory) {
    return ConnectionOptions.readFile(file(dataDirectory))
        .map(CliJson::parseLenient)
        .filter(it -> it.hasNonNull("url") && it.hasNonNull("key"))
        .map(it -> new StoredLogin(it.path("url").asText(), it.path("key").asText()));
  }

  /** Returns whether the key belongs to this server. It is never sent to another. */
  boolean isFor(String address) {
    return address.replaceAll("/+$", "").equals(url);
  }

  /** Replaces the file in one step. Only its owner can read a temporary file. */
  void write(Path dataDirectory) throws IOException {
    JsonNode json = CliJson.object().put("url", url).put("key", key);
    Path draft = Files.createTempFile(Files.createDirectories(dataDirectory), "login", ".tmp");
    Files.move(
        Files.writeString(draft, json + "\n"), file(dataDirectory), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public String toString() {
    return "StoredLogin[" + url + "]";
  }
}

package io.signalbox.agents.tool.secrets;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.SecretMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The secrets in this node's settings, environment and folder. Values from the folder are cached
 * briefly, so a changed file takes effect without a restart.
 */
final class NodeSecrets {
  private static final int MAX_FILE_BYTES = 64 * 1024;

  private final SecretsSettings settings;
  private final InstantSource clock;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile Map<String, Map<String, String>> secrets = Map.of();
  private volatile Instant readAt = Instant.MIN;

  /** The field name under which a secret with only one value is stored. */
  static final String SINGLE_VALUE = "";

  NodeSecrets(SecretsSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
  }

  /**
   * Returns whether the secret existed at the last read, without blocking. Before the first read it
   * returns true, and the call that needs a missing secret reports the error.
   */
  boolean has(String name) {
    if (isStale() && refreshing.compareAndSet(false, true)) {
      Thread.startVirtualThread(
          () -> {
            try {
              all();
            } catch (CallException _) {
              // The call that needs a secret reports this error.
            } finally {
              refreshing.set(false);
            }
          });
    }
    return readAt.equals(Instant.MIN)
        || secrets.containsKey(name)
        || secrets.containsKey(environmentName(name));
  }

  private boolean isStale() {
    return readAt.equals(Instant.MIN)
        || (settings.folder().isPresent()
            && !clock.instant().isBefore(readAt.plus(settings.refresh())));
  }

  /** Returns all secrets by name. */
  Map<String, Map<String, String>> all() throws CallException {
    return isStale() ? reload() : secrets;
  }

  private synchronized Map<String, Map<String, String>> reload() throws CallException {
    if (isStale()) {
      secrets = load();
      readAt = clock.instant();
    }
    return secrets;
  }

  private Map<String, Map<String, String>> load() throws CallException {
    var all = new TreeMap<String, Map<String, String>>();
    try {
      if (settings.folder().isPresent()) {
        for (var entry : entries(settings.folder().get())) {
          all.put(String.valueOf(entry.getFileName()), fieldsOf(entry));
        }
      }
    } catch (IOException e) {
      throw configurationError(
          "The folder of secrets cannot be read: " + e.getClass().getSimpleName());
    }
    settings.environment().forEach((name, value) -> all.put(name, parse(value)));
    settings.values().forEach((name, value) -> all.put(name, parse(value)));
    if (all.size() > settings.maxSecrets()) {
      throw configurationError(
          "There are %d secrets, more than signalbox.agents.tools.secrets.max-secrets = %d."
              .formatted(all.size(), settings.maxSecrets()));
    }
    return all;
  }

  private static Map<String, String> fieldsOf(Path entry) throws IOException {
    if (!Files.isDirectory(entry)) {
      return parse(readFile(entry));
    }
    var fields = new TreeMap<String, String>();
    for (var file : entries(entry)) {
      if (Files.isRegularFile(file)) {
        fields.put(String.valueOf(file.getFileName()), readFile(file));
      }
    }
    return fields;
  }

  /** Skips names that begin with a dot, which Kubernetes uses for its own files. */
  private static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(it -> SecretMarker.NAME.matcher(String.valueOf(it.getFileName())).matches())
          .sorted()
          .toList();
    }
  }

  private static String readFile(Path file) throws IOException {
    if (Files.size(file) > MAX_FILE_BYTES) {
      throw new IOException(file + " is longer than " + MAX_FILE_BYTES + " bytes");
    }
    return Files.readString(file).replaceFirst("\\r?\\n\\z", "");
  }

  /** A JSON object has one value per field. Any other text is a single value. */
  static Map<String, String> parse(String value) {
    if (value.stripLeading().startsWith("{")) {
      try {
        var tree = Json.MAPPER.readTree(value);
        var fields = new TreeMap<String, String>();
        tree.properties()
            .forEach(
                it ->
                    fields.put(
                        it.getKey(),
                        it.getValue().isTextual()
                            ? it.getValue().textValue()
                            : it.getValue().toString()));
        return fields.isEmpty() ? Map.of(SINGLE_VALUE, value) : fields;
      } catch (JsonProcessingException _) {
        // A secret that is not JSON may still begin with a brace.
        return Map.of(SINGLE_VALUE, value);
      }
    }
    return Map.of(SINGLE_VALUE, value);
  }

  static String environmentName(String name) {
    return name.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT);
  }

  static CallException configurationError(String reason) {
    return CallException.failed("configuration", 400, reason).withCode(ErrorCode.SECRET_INVALID);
  }
}

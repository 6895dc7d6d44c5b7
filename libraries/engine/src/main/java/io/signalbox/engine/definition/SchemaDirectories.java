package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.engine.definition.DefinitionSourceParser.UnreadableSourceException;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The configured schema locations. Each maps a URI prefix to a directory. The files are read once
 * at startup, which fails if a file is unreadable or there are too many.
 *
 * @param maxFiles the maximum total number of files
 * @param maxFileBytes the maximum size of one file in bytes
 */
public record SchemaDirectories(List<Location> locations, int maxFiles, int maxFileBytes) {
  /** Maps the URIs below {@code uri} to the files in {@code folder}. */
  public record Location(String uri, Path folder) {
    public Location {
      if (!uri.matches("[A-Za-z][A-Za-z0-9+.-]*:.*/")) {
        throw new IllegalArgumentException(
            "The uri in signalbox.runtime.definitions.schemas.locations must be absolute and end"
                + " with /: "
                + uri);
      }
    }
  }

  public SchemaDirectories {
    locations = List.copyOf(locations);
  }

  /** Reads {@code signalbox.runtime.definitions.schemas}. */
  public static SchemaDirectories from(Config config) {
    var locations = config.getConfigList("locations");
    return new SchemaDirectories(
        locations.stream().map(it -> SettingsBinder.bind(it, Location.class)).toList(),
        config.getInt("files"),
        Math.toIntExact(config.getBytes("size")));
  }

  /** Reads every {@code .json}, {@code .yaml} and {@code .yml} file. */
  public SchemaResources load() {
    Map<String, JsonNode> schemas = new HashMap<>();
    for (Location location : locations) {
      try (Stream<Path> files = Files.walk(location.folder())) {
        files
            .filter(file -> file.toString().matches(".*\\.(json|ya?ml)"))
            .forEach(file -> add(schemas, location, file));
      } catch (IOException e) {
        throw new UncheckedIOException(
            "Could not read the schemas in " + location.folder() + ".", e);
      }
    }
    return new SchemaResources(schemas);
  }

  private void add(Map<String, JsonNode> schemas, Location location, Path file) {
    if (schemas.size() >= maxFiles) {
      throw new IllegalStateException(
          "There are more than %d schemas in %s. Remove some or raise signalbox.runtime.definitions.schemas.files."
              .formatted(maxFiles, location.folder()));
    }
    String relativePath = location.folder().relativize(file).toString();
    String name = relativePath.replace(file.getFileSystem().getSeparator(), "/");
    try {
      schemas.put(
          location.uri() + name,
          DefinitionSourceParser.parse(
              Files.readString(file), maxFileBytes, DefinitionLimits.DEFAULTS.nodes()));
    } catch (IOException e) {
      throw new UncheckedIOException("Could not read the schema " + file + ".", e);
    } catch (UnreadableSourceException e) {
      throw new IllegalStateException("Could not parse the schema " + file + ": " + e.reason(), e);
    }
  }
}

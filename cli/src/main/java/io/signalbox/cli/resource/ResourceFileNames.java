package io.signalbox.cli.resource;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses file names that are valid and distinct on Linux, macOS and Windows. */
final class ResourceFileNames {
  private static final Pattern SAFE =
      Pattern.compile(
          "(?!(con|prn|aux|nul|com\\d|lpt\\d)(\\.|$))[a-z0-9][a-z0-9._@-]{0,79}(?<!\\.)");

  private ResourceFileNames() {}

  /** Returns the path of a resource's file within the folder, with {@code /} as the separator. */
  static String of(String folder, String name) {
    return Stream.concat(Stream.of(folder), Stream.of(name.split("/", -1)))
        .map(ResourceFileNames::segment)
        .collect(Collectors.joining("/", "", ".yaml"));
  }

  /** The suffix depends only on the name, so no file is renamed when another resource is added. */
  private static String segment(String name) {
    if (SAFE.matcher(name).matches()) {
      return name;
    }
    String readable = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_@-]", "_");
    String hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    return readable.substring(0, Math.min(70, readable.length())) + "+" + hash.substring(0, 8);
  }
}

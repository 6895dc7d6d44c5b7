package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.InputReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A folder of exported resources. Its manifest lists the files that an export wrote, and no other
 * file is ever removed.
 */
public record ExportFolder(Path root, GatewayKinds kinds) {
  static final String MANIFEST = ".signalbox-export";

  private static final Pattern SAFE =
      Pattern.compile(
          "(?!(con|prn|aux|nul|com\\d|lpt\\d)(\\.|$))[a-z0-9][a-z0-9._@-]{0,79}(?<!\\.)");
  static final String SCHEMA = ".signalbox-schema.json";

  private static final String MANIFEST_HEADER =
      "# `signalbox export` wrote these files, and removes them when their resources are gone.\n";
  private static final Pattern OWN_FILE =
      Pattern.compile("([\\w][\\w.@+-]*/)+[\\w][\\w.@+-]*\\.yaml");

  /**
   * What an export did to the folder.
   *
   * @param elsewhere the resources that were not written because another file defines them
   */
  public record ExportResult(
      List<String> written, List<String> unchanged, List<String> removed, List<String> elsewhere) {
    public ExportResult {
      written = List.copyOf(written);
      unchanged = List.copyOf(unchanged);
      removed = List.copyOf(removed);
      elsewhere = List.copyOf(elsewhere);
    }
  }

  static boolean hasManifest(Path folder) {
    return Files.isRegularFile(folder.resolve(MANIFEST));
  }

  /** Makes the folder hold these resources. A file whose content is current keeps its comments. */
  public ExportResult write(List<JsonNode> documents, JsonNode schema) throws CliException {
    try {
      Files.createDirectories(root);
      return update(documents, schema);
    } catch (IOException e) {
      throw CliException.local(
          "Cannot write to " + root + ": " + e, "Check that it is a folder that you may write to.");
    }
  }

  private ExportResult update(List<JsonNode> documents, JsonNode schema)
      throws CliException, IOException {
    Set<String> owned = readManifest();
    Map<KindAndName, LocalResource> existing =
        ResourceFiles.read(List.of(root.toString()), kinds).resources();
    Map<String, Long> resourcesPerFile =
        existing.values().stream()
            .collect(Collectors.groupingBy(this::fileOf, Collectors.counting()));
    Map<String, String> changed = new TreeMap<>();
    Set<String> current = new TreeSet<>();
    List<String> elsewhere = new ArrayList<>();
    for (JsonNode document : documents) {
      KindAndName id = KindAndName.of(document);
      String file = fileName(kinds.require(id.kind()).plural(), id.name());
      Optional<LocalResource> local = Optional.ofNullable(existing.get(id));
      Optional<String> definedIn = local.map(this::fileOf);
      boolean isAlone =
          definedIn.equals(Optional.of(file)) && resourcesPerFile.getOrDefault(file, 0L) == 1;
      if (!isAlone && definedIn.filter(it -> !owned.contains(it)).isPresent()) {
        elsewhere.add(id + " is defined in " + definedIn.get());
        continue;
      }
      if (!isAlone && !owned.contains(file) && Files.exists(root.resolve(file))) {
        throw CliException.local(
            "%s would be overwritten with %s, but no export wrote it. Nothing was written."
                .formatted(root.resolve(file), id),
            "Move the file, or export to another folder.");
      }
      current.add(file);
      if (!isAlone || !isCurrent(local.orElseThrow(), document.path("spec"))) {
        changed.put(file, header(file) + YamlPrinter.print(id.toDocument(document.path("spec"))));
      }
    }
    for (Map.Entry<String, String> file : changed.entrySet()) {
      replace(file.getKey(), file.getValue());
    }
    List<String> removed = new ArrayList<>();
    for (String file : owned) {
      if (!current.contains(file) && Files.exists(root.resolve(file))) {
        Files.delete(inside(file));
        removed.add(file);
      }
    }
    replace(SCHEMA, schema.toPrettyString().replace("\r\n", "\n") + "\n");
    String listing = current.stream().map(it -> it + "\n").collect(Collectors.joining());
    replace(MANIFEST, MANIFEST_HEADER + listing);
    current.removeAll(changed.keySet());
    return new ExportResult(
        List.copyOf(changed.keySet()), List.copyOf(current), removed, elsewhere);
  }

  /** A secret's file names the source of its value, which only the file's author knows. */
  private static boolean isCurrent(LocalResource local, JsonNode spec) {
    return local.id().kind().equals(SecretValues.KIND)
        || YamlPrinter.print(local.spec()).equals(YamlPrinter.print(spec));
  }

  private static String header(String file) {
    String up = "../".repeat((int) file.chars().filter(it -> it == '/').count());
    return "# yaml-language-server: $schema=" + up + SCHEMA + "\n";
  }

  private String fileOf(LocalResource resource) {
    String prefix = root.resolve("x").toString();
    return resource.source().file().substring(prefix.length() - 1).replace(File.separatorChar, '/');
  }

  private Set<String> readManifest() throws CliException {
    if (!hasManifest(root)) {
      return Set.of();
    }
    Stream<String> lines = InputReader.readFile(root.resolve(MANIFEST)).lines();
    return lines.filter(OWN_FILE.asMatchPredicate()).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Replaces the file in one step, so that an interrupted export leaves no half of a file. */
  private void replace(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Path target = inside(file);
    Path temporary = target.resolveSibling("." + UUID.randomUUID() + ".tmp");
    Files.writeString(temporary, text);
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
  }

  private Path inside(String file) throws IOException {
    Path target = root.toAbsolutePath().resolve(file);
    if (!target.resolveSibling(".").toRealPath().startsWith(root.toRealPath())) {
      throw new IOException(file + " is in a linked folder outside of it");
    }
    return target;
  }

  /**
   * Returns the path of a resource's file within the folder, with {@code /} as the separator. The
   * names are valid and distinct on Linux, macOS and Windows.
   */
  private static String fileName(String folder, String name) {
    return Stream.concat(Stream.of(folder), Stream.of(name.split("/", -1)))
        .map(ExportFolder::segment)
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

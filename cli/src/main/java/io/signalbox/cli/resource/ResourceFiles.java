package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.JsonText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The resources that files and folders define.
 *
 * @param errors the reasons why files or documents could not be read, each with its position
 * @param ignored the files in folders that were not read, or that have no document
 */
public record ResourceFiles(
    Map<KindAndName, LocalResource> resources, List<String> errors, List<String> ignored) {
  private static final int MAX_FOLDER_DEPTH = 20;
  private static final int MAX_FILES = 10_000;
  private static final Set<String> FIELDS = Set.of("kind", "name", "spec", "$schema");

  public ResourceFiles {
    resources = Map.copyOf(resources);
    errors = List.copyOf(errors);
    ignored = List.copyOf(ignored);
  }

  /** Reads files, standard input ({@code -}), and the YAML and JSON files below folders. */
  public static ResourceFiles read(List<String> paths, GatewayKinds kinds) throws CliException {
    List<SourceDocument> documents = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    List<String> ignored = new ArrayList<>();
    Set<Path> seen = new HashSet<>();
    for (String argument : paths) {
      for (Path file : expand(Path.of(argument), ignored)) {
        try {
          if (!isWorkflowTest(file) && seen.add(file.toAbsolutePath().normalize())) {
            List<SourceDocument> found =
                DocumentParser.parse(InputReader.readFile(file), file.toString());
            documents.addAll(found);
            if (found.isEmpty()) {
              ignored.add(file.toString());
            }
          }
        } catch (CliException unreadable) {
          errors.add(unreadable.getMessage() + remedy(unreadable));
        }
      }
    }
    ResourceFiles parsed = of(documents, kinds);
    errors.addAll(parsed.errors());
    return new ResourceFiles(parsed.resources(), errors, ignored);
  }

  /** Interprets documents that have been parsed already. */
  public static ResourceFiles of(List<SourceDocument> documents, GatewayKinds kinds) {
    Map<KindAndName, LocalResource> resources = new HashMap<>();
    List<String> errors = new ArrayList<>();
    for (SourceDocument document : documents) {
      interpret(document, kinds, errors)
          .map(it -> resources.putIfAbsent(it.id(), it))
          .map(first -> first.id() + " is also defined at " + first.source().position())
          .ifPresent(it -> errors.add(document.describe("", it + ". Remove one of them.")));
    }
    return new ResourceFiles(resources, errors, List.of());
  }

  /**
   * A workflow's tests lie beside it. The name alone proves nothing, because resources' names may
   * have dots.
   */
  static boolean isWorkflowTest(Path file) throws CliException {
    return file.toString().matches(".*\\.test\\.ya?ml")
        && InputReader.readFile(file).lines().anyMatch(it -> it.startsWith("tests:"));
  }

  private static String remedy(CliException failure) {
    return failure.hint().equals(DocumentParser.REMEDY) ? "" : " " + failure.hint();
  }

  private static Optional<LocalResource> interpret(
      SourceDocument document, GatewayKinds kinds, List<String> errors) {
    JsonNode value = document.value();
    if (!value.has("kind") && value.path("document").isObject()) {
      String name = JsonText.fill(value.path("document"), "{namespace}/{name}");
      return Optional.of(new LocalResource(new KindAndName("workflow", name), document, ""));
    }
    if (!value.has("kind") || !value.path("spec").isObject()) {
      String problem =
          "This is not a resource. A resource has the fields kind and name, and its settings"
              + " in the mapping spec.";
      errors.add(document.describe("", problem));
      return Optional.empty();
    }
    int earlierErrors = errors.size();
    BiConsumer<String, String> report = (at, message) -> errors.add(document.describe(at, message));
    String word = value.path("kind").asText();
    Optional<GatewayKinds.Kind> kind = kinds.find(word);
    if (kind.isEmpty()) {
      String known = GatewayKinds.names(kinds.configuration());
      report.accept("/kind", "is '" + word + "', but must be one of " + known);
    } else if (!kind.get().isConfiguration()) {
      report.accept("/kind", "is '" + word + "', which files cannot hold. " + kind.get().note());
    }
    if (kind.filter(it -> it.name().equals(SecretValues.KIND)).isPresent()
        && value.path("spec").has("value")) {
      report.accept("/spec/value", "must not be in a file; name its source in fromEnv or fromFile");
    }
    JsonNode name = value.path("name");
    if (!name.isTextual() || !name.asText().matches("(?!\\.\\.?$)[!-~]{1,400}")) {
      report.accept("/name", "is required, and must be text of ASCII characters without spaces");
    }
    var unknown = value.propertyStream().map(Map.Entry::getKey).filter(it -> !FIELDS.contains(it));
    unknown.forEach(
        it -> report.accept("/" + it, "is not a known field; settings belong under spec"));
    return kind.filter(_ -> errors.size() == earlierErrors)
        .map(it -> new LocalResource(new KindAndName(it.name(), name.asText()), document, "/spec"));
  }

  private static List<Path> expand(Path path, List<String> ignored) throws CliException {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(path)) {
      collect(path, 0, files, ignored);
    } else {
      files.add(path);
    }
    return files;
  }

  /** Hidden entries are skipped, because they belong to git, editors and the export itself. */
  private static void collect(Path folder, int depth, List<Path> files, List<String> ignored)
      throws CliException {
    if (depth > MAX_FOLDER_DEPTH || files.size() + ignored.size() > MAX_FILES) {
      throw CliException.local(
          "%s is more than %d folders deep, or follows more than %d files."
              .formatted(folder, MAX_FOLDER_DEPTH, MAX_FILES),
          "Name the folder that holds only the resource files, and check it for circular links.");
    }
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        String name = entry.getFileName().toString().toLowerCase(Locale.ROOT);
        if (name.startsWith(".") || name.endsWith(".md")) {
          continue;
        }
        if (Files.isDirectory(entry)) {
          collect(entry, depth + 1, files, ignored);
        } else if (name.matches("(?s).*\\.(yaml|yml|json)")) {
          files.add(entry);
        } else {
          ignored.add(entry.toString());
        }
      }
    } catch (IOException | UncheckedIOException e) {
      throw CliException.local(
          "Cannot read the folder " + folder + ": " + e, "Check the folder's permissions.");
    }
  }
}

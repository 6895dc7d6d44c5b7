package io.signalbox.cli.litellm;

import io.signalbox.cli.CliException;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.resource.DocumentParser;
import io.signalbox.cli.resource.SourceDocument;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A LiteLLM configuration. As in LiteLLM, an included file adds to a list and replaces any other
 * section.
 *
 * @param files the roots of the main file and of the files that it includes
 */
record LiteLlmConfig(List<Setting> files) {
  private static final int MAX_FILES = 200;

  static LiteLlmConfig read(Path file, ImportLedger ledger) throws CliException {
    List<Setting> files = new ArrayList<>(List.of(ledger.open(readMapping(file))));
    if (Stream.of("model_list", "mcp_servers", "include", "general_settings", "litellm_settings")
        .noneMatch(files.getFirst().value()::has)) {
      throw CliException.local(
          file + " is not a LiteLLM configuration, because it has no model_list at its top level.",
          "Name the proxy's config.yaml. If it is part of a ConfigMap or of Helm values, copy it to a file of its own.");
    }
    for (int i = 0; i < files.size(); i++) {
      for (Setting name : files.get(i).get("include").itemsOrSkip()) {
        Path other = resolve(name);
        if (files.size() == MAX_FILES
            || files.stream()
                .anyMatch(it -> Path.of(it.source().file()).normalize().equals(other))) {
          name.skip("The file is already included, or more than " + MAX_FILES + " files are.");
        } else {
          files.add(ledger.open(readMapping(other)));
          name.carry("the resources of " + other);
        }
      }
    }
    return new LiteLlmConfig(List.copyOf(files));
  }

  private static Path resolve(Setting name) throws CliException {
    try {
      return Path.of(name.source().file()).resolveSibling(name.value().asText()).normalize();
    } catch (InvalidPathException _) {
      String message = "%s: %s is not a usable path.".formatted(name.source().file(), name.path());
      throw CliException.local(message, "Use a path of ASCII characters.");
    }
  }

  /** Reads a file that holds one mapping, in YAML 1.1 as LiteLLM does, or in JSON. */
  static SourceDocument readMapping(Path file) throws CliException {
    List<SourceDocument> documents =
        DocumentParser.parseYaml11(InputReader.readFile(file), file.toString());
    if (documents.size() != 1 || !documents.getFirst().value().isObject()) {
      throw CliException.local(
          file
              + " must hold exactly one mapping, but it is empty, or has text, a list or several documents.",
          "Name the file as LiteLLM reads it. For the keys, use the query in the guide \"Move from LiteLLM\".");
    }
    return documents.getFirst();
  }

  /** Returns the items of a top-level list from all files. */
  List<Setting> list(String name) {
    return files.stream().flatMap(it -> it.get(name).itemsOrSkip().stream()).toList();
  }

  Setting general(String name) {
    return section("general_settings").get(name);
  }

  Setting library(String name) {
    return section("litellm_settings").get(name);
  }

  /** Returns a setting of the router, for which one in {@code litellm_settings} is the default. */
  Setting router(String name) {
    return section("router_settings").get(name).or(library(name));
  }

  Setting section(String name) {
    Stream<Setting> settings = files.stream().map(it -> it.get(name));
    return settings.reduce((earlier, later) -> later.or(earlier)).orElseThrow();
  }
}

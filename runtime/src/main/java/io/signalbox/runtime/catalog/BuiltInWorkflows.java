package io.signalbox.runtime.catalog;

import static com.google.common.base.Preconditions.checkState;

import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.definition.WorkflowDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The workflows that every tenant has without deploying them. They have their own namespace. */
record BuiltInWorkflows(List<Entry> entries) {
  static final String NAMESPACE = MessageOrigin.SYSTEM_NAMESPACE;
  private static final List<String> FILES =
      List.of(
          "ask-agent.json",
          "ask-agent-interactive.json",
          "ask-model.json",
          "call-tool.json",
          "job.json");

  BuiltInWorkflows {
    entries = List.copyOf(entries);
  }

  record Entry(WorkflowDefinition definition, CatalogResource resource) {}

  static BuiltInWorkflows load(DefinitionReader reader) {
    return new BuiltInWorkflows(FILES.stream().map(file -> entry(reader, file)).toList());
  }

  /** Finds a workflow. Without a version, it is the first one of that name. */
  Optional<CatalogResource> find(String name, Optional<String> version) {
    return entries.stream()
        .map(Entry::resource)
        .filter(it -> it.name().equals(name) && version.map(it.version()::equals).orElse(true))
        .findFirst();
  }

  Optional<WorkflowDefinition> byDigest(String digest) {
    var matching = entries.stream().map(Entry::definition).filter(it -> it.digest().equals(digest));
    return matching.findFirst();
  }

  private static Entry entry(DefinitionReader reader, String file) {
    try (InputStream in = BuiltInWorkflows.class.getResourceAsStream(file)) {
      checkState(in != null, "The built-in workflow %s is missing from the build.", file);
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return switch (reader.readStored(Json.MAPPER.readTree(text))) {
        case DefinitionReadResult.Valid(WorkflowDefinition definition) ->
            new Entry(definition, resource(definition, text));
        case DefinitionReadResult.Invalid faulty ->
            throw new IllegalStateException(file + ": " + faulty.errors());
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CatalogResource resource(WorkflowDefinition definition, String text) {
    String name = definition.ref().name();
    String version = definition.ref().version();
    String digest = definition.digest();
    var source = definition.source();
    return new CatalogResource(
        "workflow", NAMESPACE, name, version, digest, source, text, Instant.EPOCH);
  }
}

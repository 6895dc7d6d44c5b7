package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.catalog.CatalogResource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The warnings about deployed workflows that use more than their authors may use. */
public record WorkflowWarnings(Map<String, List<ValidationError>> byDigest) {
  /** The field of a response that holds a workflow's warnings. */
  public static final String FIELD = "warnings";

  /** Loads the warnings of these workflow versions. */
  public static CompletionStage<WorkflowWarnings> load(
      ModuleClients modules, ApiCall call, List<CatalogResource> workflows) {
    List<String> digests = workflows.stream().map(CatalogResource::digest).toList();
    var warnings = modules.catalog().workflows().findWarnings(call.tenant(), digests);
    return warnings.thenApply(WorkflowWarnings::new);
  }

  /** Loads the warnings of one version, including those about its tasks. */
  public static CompletionStage<WorkflowWarnings> loadAll(
      ModuleClients modules, ApiCall call, CatalogResource workflow) {
    return load(modules, call, List.of(workflow))
        .thenCombine(
            modules.catalog().workflows().lint(call.tenant(), workflow.body()),
            (known, more) -> {
              var stored = known.byDigest.values().stream().flatMap(List::stream);
              var all = Stream.concat(stored, more.stream()).toList();
              return more.isEmpty() ? known : new WorkflowWarnings(Map.of(workflow.digest(), all));
            });
  }

  /** Adds the warnings to a response that names a workflow's digest, if the workflow has some. */
  public ObjectNode addTo(ObjectNode workflow) {
    Optional.ofNullable(byDigest.get(workflow.path("digest").asText()))
        .ifPresent(it -> workflow.set(FIELD, Json.tree(it)));
    return workflow;
  }
}

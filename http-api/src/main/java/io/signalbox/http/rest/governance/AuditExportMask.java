package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunCredentialMask;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.credential.CredentialMasker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Masks the plain credentials of workflows in the entries of one audit export. It blocks. */
final class AuditExportMask implements UnaryOperator<JsonNode> {
  private static final int MAX_CACHED_RUNS = 1000;

  private final ModuleClients modules;
  private final ApiCall call;
  private final Map<String, RunCredentialMask> masks = new HashMap<>();

  AuditExportMask(ModuleClients modules, ApiCall call) {
    this.modules = modules;
    this.call = call;
  }

  @Override
  public JsonNode apply(JsonNode entry) {
    return hasContent(entry) ? CredentialMasker.mask(maskForWorkflow(entry)) : entry;
  }

  private JsonNode maskForWorkflow(JsonNode entry) {
    if (!RunCredentialMask.appliesTo(call)) {
      return entry;
    }
    if (masks.size() >= MAX_CACHED_RUNS) {
      masks.clear();
    }
    return masks.computeIfAbsent(entry.path("run").asText(), this::load).apply(entry);
  }

  /** Most entries have only names and numbers, and need no lookup. */
  private static boolean hasContent(JsonNode entry) {
    return entry.path("target").asText().contains("://")
        || Stream.of("why", "title", "reason").anyMatch(entry.path("detail")::has);
  }

  private RunCredentialMask load(String run) {
    return Blocking.await(RunCredentialMask.loadAll(modules, call, List.of(run))).apply(run);
  }
}

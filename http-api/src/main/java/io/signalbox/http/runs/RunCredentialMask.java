package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.text.credential.PlainCredentials;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Hides the plain credentials of a run's workflow from a caller who may not write that workflow.
 *
 * @param isActive whether anything is hidden from this caller
 * @param values the credentials in the workflow's definition, longest first
 */
public record RunCredentialMask(boolean isActive, List<String> values) {
  /** The mask for content whose workflow is unknown. */
  static final RunCredentialMask BY_NAME = new RunCredentialMask(true, List.of());

  /** The fields that clients act on. A password that is also a word must not change them. */
  static final Set<String> IDENTIFYING_FIELDS =
      Set.of("id", "run", "workflow", "digest", "status", "nextCursor");

  private static final RunCredentialMask NONE = new RunCredentialMask(false, List.of());

  /** A shorter value is also a part of ordinary words. */
  private static final int MIN_LENGTH = 6;

  private static final Set<String> CONNECTION_FIELDS =
      Set.of("endpoint", "target", "headers", "authentication", "query", "environment");

  public RunCredentialMask {
    values =
        values.stream()
            // A service may echo a token without its scheme, such as "Bearer".
            .flatMap(it -> Stream.of(it, it.substring(it.indexOf(' ') + 1)))
            .filter(it -> it.length() >= MIN_LENGTH)
            .distinct()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  /** Returns whether there may be a workflow whose credentials this caller must not see. */
  public static boolean appliesTo(ApiCall call) {
    return call.principal().isPresent()
        && !call.caller().rights().allowsInAllNamespaces("workflow:write");
  }

  /** Loads the mask for a run, which may be missing or unreadable. */
  public static CompletionStage<RunCredentialMask> load(
      ModuleClients modules, ApiCall call, RunId run) {
    return appliesTo(call)
        ? modules
            .runs()
            .get(run)
            .thenCompose(it -> load(modules, call, it.workflow(), it.parent().map(ParentRun::run)))
            .exceptionallyCompose(RunCredentialMask::withoutDefinition)
        : CompletableFuture.completedStage(NONE);
  }

  /** Loads the mask for a run of a workflow. An ancestor may have passed on its credentials. */
  public static CompletionStage<RunCredentialMask> load(
      ModuleClients modules, ApiCall call, WorkflowRef workflow, Optional<String> parent) {
    CompletionStage<RunCredentialMask> own = load(modules, call, workflow);
    var inherited = parent.map(it -> load(modules, call, new RunId(call.tenant(), it)));
    return inherited.map(it -> it.thenCombine(own, RunCredentialMask::and)).orElse(own);
  }

  /** Loads the masks for the runs of a list from the view, so that no run has to be recovered. */
  public static CompletionStage<Function<String, RunCredentialMask>> loadAll(
      ModuleClients modules, ApiCall call, List<String> runs) {
    return runs.isEmpty()
        ? CompletableFuture.completedStage(_ -> BY_NAME)
        : modules
            .views()
            .findNamespaces(call.tenant(), runs)
            .thenCompose(it -> loadInTurn(modules, call, it.workflows()));
  }

  private static CompletionStage<Function<String, RunCredentialMask>> loadInTurn(
      ModuleClients modules, ApiCall call, Map<String, WorkflowRef> workflows) {
    Map<WorkflowRef, RunCredentialMask> masks = new HashMap<>();
    CompletionStage<?> loaded = CompletableFuture.completedStage(masks);
    for (WorkflowRef workflow : Set.copyOf(workflows.values())) {
      var next = loaded.thenCompose(_ -> load(modules, call, workflow));
      loaded = next.thenAccept(it -> masks.put(workflow, it));
    }
    return loaded.thenApply(
        _ -> run -> Optional.ofNullable(workflows.get(run)).map(masks::get).orElse(BY_NAME));
  }

  private static CompletionStage<RunCredentialMask> load(
      ModuleClients modules, ApiCall call, WorkflowRef workflow) {
    // An approver must see exactly the arguments that it approves or edits.
    boolean decides =
        call.endpoint().pattern().startsWith("/v1/approvals")
            && call.caller().rights().allowsIn(workflow.namespace(), "approval:decide");
    if (decides || WorkflowCredentials.mayRead(call, workflow.namespace())) {
      return CompletableFuture.completedStage(NONE);
    }
    var credentials = modules.catalog().workflows().findCredentials(call.tenant(), workflow);
    return credentials.thenApply(it -> new RunCredentialMask(true, it));
  }

  private static CompletionStage<RunCredentialMask> withoutDefinition(Throwable failure) {
    int status = ProblemMapper.toProblem(failure).status();
    return status == 404 || status == 409 || status == 500
        ? CompletableFuture.completedStage(BY_NAME)
        : CompletableFuture.failedStage(failure);
  }

  private RunCredentialMask and(RunCredentialMask other) {
    return new RunCredentialMask(
        isActive || other.isActive, Stream.concat(values.stream(), other.values.stream()).toList());
  }

  /** Masks the definition's credentials, and connection settings by their names. */
  public JsonNode apply(JsonNode value) {
    return isActive ? mask(value, CONNECTION_FIELDS, IDENTIFYING_FIELDS) : value;
  }

  /** Masks only the definition's credentials, so that a run's other results stay as they are. */
  public JsonNode applyToValues(JsonNode value) {
    return values.isEmpty() ? value : mask(value, Set.of(), IDENTIFYING_FIELDS);
  }

  private JsonNode mask(JsonNode value, Set<String> settings, Set<String> kept) {
    if (value.isObject()) {
      ObjectNode copy = Json.object();
      value.forEachEntry(
          (name, it) -> {
            JsonNode field = settings.contains(name) ? PlainCredentials.maskSettings(it) : it;
            copy.set(name, kept.contains(name) ? field : mask(field, settings, Set.of()));
          });
      return copy;
    }
    if (value.isArray()) {
      return Json.object()
          .arrayNode()
          .addAll(value.valueStream().map(it -> mask(it, settings, Set.of())).toList());
    }
    if (!value.isTextual()) {
      return value;
    }
    String text = value.asText();
    for (String credential : values) {
      text = text.replace(credential, PlainCredentials.MASK);
    }
    return TextNode.valueOf(text);
  }
}

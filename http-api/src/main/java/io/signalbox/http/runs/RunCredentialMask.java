package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.credential.PlainCredentials;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Hides the plain credentials of a run's workflow from a caller who may not write that workflow.
 *
 * @param isActive whether anything is hidden from this caller
 * @param values the credentials in the workflow's definition, longest first
 */
public record RunCredentialMask(boolean isActive, List<String> values) {
  private static final RunCredentialMask NONE = new RunCredentialMask(false, List.of());

  /** A shorter value is also a part of ordinary words. */
  private static final int MIN_LENGTH = 6;

  private static final Set<String> CONNECTION_FIELDS =
      Set.of("endpoint", "headers", "authentication", "query", "environment");

  /** Loads the mask for a run, which may be missing or unreadable. */
  public static CompletionStage<RunCredentialMask> load(
      ModuleClients modules, ApiCall call, RunId run) {
    return call.caller().rights().allowsInAllNamespaces("workflow:write")
        ? CompletableFuture.completedStage(NONE)
        : modules
            .runs()
            .get(run)
            .thenCompose(it -> load(modules, call, it.workflow()))
            .exceptionallyCompose(RunCredentialMask::withoutDefinition);
  }

  /** Loads the mask for the runs of a workflow. */
  public static CompletionStage<RunCredentialMask> load(
      ModuleClients modules, ApiCall call, WorkflowRef workflow) {
    if (WorkflowCredentials.mayRead(call, workflow.namespace())) {
      return CompletableFuture.completedStage(NONE);
    }
    return modules
        .catalog()
        .ask(
            CatalogReply.Found.class,
            replyTo ->
                new CatalogCommand.GetWorkflow(
                    call.tenant(),
                    workflow.namespace(),
                    workflow.name(),
                    Optional.of(workflow.version()),
                    replyTo))
        .thenApply(it -> of(it.resource().body()))
        .exceptionallyCompose(RunCredentialMask::withoutDefinition);
  }

  private static CompletionStage<RunCredentialMask> withoutDefinition(Throwable failure) {
    int status = ProblemMapper.toProblem(failure).status();
    return status == 404 || status == 409 || status == 500
        ? CompletableFuture.completedStage(new RunCredentialMask(true, List.of()))
        : CompletableFuture.failedStage(failure);
  }

  private static RunCredentialMask of(JsonNode definition) {
    return new RunCredentialMask(
        true,
        PlainCredentials.findIn(definition).stream()
            // A service may echo a token without its scheme, such as "Bearer".
            .flatMap(it -> Stream.of(it, it.substring(it.indexOf(' ') + 1)))
            .filter(it -> it.length() >= MIN_LENGTH)
            .distinct()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList());
  }

  /**
   * Masks the definition's credentials everywhere. Connection settings are also masked by their
   * names, because the run may have used another version of the workflow.
   */
  public JsonNode apply(JsonNode value) {
    if (!isActive) {
      return value;
    }
    if (value.isObject()) {
      ObjectNode copy = Json.object();
      value.forEachEntry(
          (name, it) ->
              copy.set(
                  name,
                  apply(
                      CONNECTION_FIELDS.contains(name) ? PlainCredentials.maskSettings(it) : it)));
      return copy;
    }
    if (value.isArray()) {
      return Json.object().arrayNode().addAll(value.valueStream().map(this::apply).toList());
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

package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import io.signalbox.protocol.blob.JsonValueWalker;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ModelCallReference.StoredResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Puts the requests and responses of model calls back into runs, histories and approvals, whose
 * journals hold only references. A reference is resolved only for the run that made the call, so a
 * forged one reveals nothing. References beyond the byte limit of a response stay as they are.
 */
public record ModelContentInliner(CallLog log, BlobInliner blobs) {
  private static final String METADATA_FIELD = "signalbox";

  /** Makes the endpoints that show runs or approvals resolve references. Others are unchanged. */
  public HttpEndpoint wrap(HttpEndpoint endpoint) {
    // A recording is sent back to start a replay, so it must stay exactly as it was read.
    boolean ofRun =
        endpoint.owners().concernsRun()
            && !endpoint.pattern().matches(".*/(replay|recording|comparison)");
    if (!ofRun && !endpoint.pattern().startsWith("/v1/approvals")) {
      return endpoint;
    }
    HttpEndpoint.Handler withBlobs = endpoint.handler().thenJson(blobs::inline);
    return endpoint.withHandler(
        withBlobs.thenJson(
            (call, json) -> {
              if (!ofRun) {
                return inline(json, (it, body) -> it.inApprovals(call.tenant(), body));
              }
              return isWanted(call)
                  ? inline(new RunId(call.tenant(), call.path("id")), json)
                  : CompletableFuture.completedStage(json);
            }));
  }

  /** Returns false if the request asks to keep the references. */
  public static boolean isWanted(ApiCall call) {
    return !call.query("modelContent").equals(Optional.of("false"));
  }

  /** Returns a copy of one run's data in which the references to its own calls are resolved. */
  public <T> CompletionStage<T> inline(RunId run, T value) {
    return inline(value, (it, node) -> it.resolve(run, node));
  }

  /** Like {@link #inline(RunId, Object)}, and also resolves the reference to the user's request. */
  public CompletionStage<ApprovalView> inlineApproval(RunId run, ApprovalView approval) {
    return inline(approval, (it, node) -> it.withUserRequest(run, it.resolve(run, node)));
  }

  private <T> CompletionStage<T> inline(T value, BiFunction<Resolver, JsonNode, JsonNode> change) {
    List<JsonNode> documents = new ArrayList<>();
    var _ =
        JsonValueWalker.map(
            value,
            node -> {
              documents.add(node);
              return node;
            });
    if (documents.stream().noneMatch(ModelContentInliner::hasReference)) {
      return CompletableFuture.completedStage(value);
    }
    return Blocking.runOnVirtualThread(
        () -> {
          Resolver resolver = new Resolver(log, blobs.maxBytes());
          documents.forEach(resolver::fits);
          return JsonValueWalker.map(value, node -> change.apply(resolver, node));
        });
  }

  private static boolean hasReference(JsonNode node) {
    return node.findValue(ModelCallReference.FIELD) != null
        || node.findValue(ModelCallReference.RESPONSE_FIELD) != null
        || node.findValue(UserRequest.REFERENCE_FIELD) != null;
  }

  /** Resolves the references of one response. Every occurrence counts against the limit. */
  private static final class Resolver {
    private static final int MAX_LOOKUPS = 4_000;

    private final CallLog log;
    private final Map<List<Object>, Optional<JsonNode>> loaded = new HashMap<>();
    private long remaining;

    Resolver(CallLog log, long maxBytes) {
      this.log = log;
      this.remaining = maxBytes;
    }

    /** Counts a value, and returns whether it is within the limit. */
    boolean fits(JsonNode value) {
      remaining -= JsonSizeEstimator.estimate(value, Math.max(0, remaining));
      return remaining >= 0;
    }

    /** Resolves one approval or a page of them. The gateway itself sets an approval's run. */
    JsonNode inApprovals(String tenant, JsonNode body) {
      if (!(body.get("items") instanceof ArrayNode items)) {
        ObjectNode approval = (ObjectNode) inApproval(tenant, body);
        // A list leaves the user's request out, because each would load a whole model request.
        RunId run = new RunId(tenant, approval.path("run").asText());
        return approval.set("details", withUserRequest(run, approval.path("details")));
      }
      ObjectNode page = Json.object().setAll((ObjectNode) body);
      ArrayNode resolved = page.putArray("items");
      items.forEach(it -> resolved.add(inApproval(tenant, it)));
      return page;
    }

    /** The approval has its held result only if the reader may see it. */
    private JsonNode inApproval(String tenant, JsonNode approval) {
      RunId run = new RunId(tenant, approval.path("run").asText());
      JsonNode resolved = resolve(run, approval);
      if (resolved.path("details").path(HeldResults.FIELD) instanceof ObjectNode held) {
        response(run, held.path("result"), true)
            .filter(this::fits)
            .ifPresent(it -> held.set("result", it));
      }
      return resolved;
    }

    JsonNode withUserRequest(RunId run, JsonNode details) {
      return details.has(UserRequest.REFERENCE_FIELD)
          ? load(run, details, () -> Optional.of(log.withUserRequest(run, details))).orElse(details)
          : details;
    }

    JsonNode resolve(RunId run, JsonNode node) {
      if (node.isArray()) {
        ArrayNode copy = Json.MAPPER.createArrayNode();
        node.forEach(it -> copy.add(resolve(run, it)));
        return copy;
      }
      if (!node.isObject()) {
        return node;
      }
      if (node.has(ModelCallReference.FIELD) || node.has(ModelCallReference.RESPONSE_FIELD)) {
        var inlined = request(run, node).or(() -> response(run, node, false)).filter(this::fits);
        return inlined.orElse(node);
      }
      ObjectNode copy = Json.object();
      node.forEachEntry((name, value) -> copy.set(name, resolve(run, value)));
      return copy;
    }

    private Optional<JsonNode> request(RunId run, JsonNode node) {
      var stored = ModelCallReference.find(node).map(ModelCallReference::stored);
      return stored.flatMap(
          it -> load(run, it, () -> log.loadRequestOf(run, it).map(sent -> sent.body().tree())));
    }

    private Optional<JsonNode> response(RunId run, JsonNode summary, boolean forReview) {
      Function<StoredResponse, Optional<JsonNode>> read =
          it ->
              (forReview ? log.loadResponseForReview(run, it) : log.loadResponseOf(run, it))
                  .map(past -> toChat(it, past));
      JsonNode metadata = summary.get(METADATA_FIELD);
      return StoredResponse.find(summary)
          .flatMap(it -> load(run, List.of(it, forReview), () -> read.apply(it)))
          .map(body -> Json.object().<ObjectNode>setAll((ObjectNode) body))
          .map(it -> metadata == null ? it : it.set(METADATA_FIELD, metadata));
    }

    private static JsonNode toChat(StoredResponse reference, CallLog.PastResponse response) {
      ModelCallRecord call = response.call();
      return call.api() == ModelApi.CHAT || !call.api().isConversation()
          ? response.body()
          : ChatCompletions.of(
              new ResponseIdentity(reference.id(), call.model(), call.result().startedAt()),
              ClientResponses.decode(call.api(), response.body()));
    }

    private Optional<JsonNode> load(
        RunId run, Object reference, Supplier<Optional<JsonNode>> loader) {
      if (remaining <= 0 || loaded.size() >= MAX_LOOKUPS) {
        return Optional.empty();
      }
      try {
        return loaded.computeIfAbsent(List.of(run, reference), _ -> loader.get());
      } catch (RefusalException _) {
        // The database is unreachable. An action such as a cancellation has already succeeded.
        remaining = 0;
        return Optional.empty();
      }
    }
  }
}

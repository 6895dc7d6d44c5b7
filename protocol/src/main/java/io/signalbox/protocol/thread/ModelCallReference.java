package io.signalbox.protocol.thread;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the request of a model call in a run's input and journal, as the value of the field
 * {@value #FIELD}. The outcome of such a call has no text, and its field {@value #RESPONSE_FIELD}
 * refers to the response.
 *
 * @param api the client's API
 * @param exchange the id of the HTTP exchange that waits for the response
 * @param node the address of the node that serves that exchange
 * @param delivery what happens to the call if its client disconnects
 * @param keepResponse false if the response's content may not be stored
 * @param countsTokens whether the client only asks for the number of tokens in its request, which
 *     is then not stored
 */
public record ModelCallReference(
    ModelApi api,
    StoredRequest stored,
    String exchange,
    String node,
    Delivery delivery,
    boolean keepResponse,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean countsTokens,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> tags) {
  /** The field of a request that holds the reference. */
  public static final String FIELD = "storedRequest";

  /** The field of a result that holds a {@link StoredResponse}. */
  public static final String RESPONSE_FIELD = "storedResponse";

  private static final List<JsonPointer> REQUIRED =
      Stream.of("/api", "/stored/thread", "/stored/digest", "/exchange", "/node", "/delivery")
          .map(JsonPointer::compile)
          .toList();

  @JsonCreator
  public ModelCallReference(
      ModelApi api,
      StoredRequest stored,
      String exchange,
      String node,
      Delivery delivery,
      boolean keepResponse,
      boolean countsTokens,
      @Nullable Map<String, String> tags) {
    this.api = api;
    this.stored = stored;
    this.exchange = exchange;
    this.node = node;
    this.delivery = delivery;
    this.keepResponse = keepResponse;
    this.countsTokens = countsTokens;
    this.tags = tags == null ? Map.of() : Map.copyOf(tags);
  }

  /** Whether a client can come back for the response. */
  public enum Delivery {
    /** It cannot, so the call is cancelled when the client disconnects. */
    ONCE,
    /** It can, because it sent an idempotency key. */
    IDEMPOTENT,
    /** It can, because the call belongs to a job. The job also needs the reply's tool calls. */
    JOB
  }

  /** Refers to a response body in the {@link ThreadStore}, which is in the given API. */
  public record StoredResponse(ModelApi api, String thread, String id) {
    /** Returns the reference in a call's result, if it has one. */
    public static Optional<StoredResponse> find(JsonNode result) {
      JsonNode it = result.path(RESPONSE_FIELD);
      return ModelApi.parse(it.path("api").asText())
          .map(api -> new StoredResponse(api, it.path("thread").asText(), it.path("id").asText()));
    }

    /** Adds the reference to a call's result, and returns that result. */
    public ObjectNode addTo(ObjectNode result) {
      return result.set(
          RESPONSE_FIELD, Json.object().put("api", api.id()).put("thread", thread).put("id", id));
    }
  }

  /** Returns the value of a call's {@code request} argument. */
  public ObjectNode toRequest() {
    return Json.object().set(FIELD, Json.tree(this));
  }

  /** Returns the reference in a call's {@code request} argument, if it has a valid one. */
  public static Optional<ModelCallReference> find(JsonNode request) {
    JsonNode it = request.path(FIELD);
    boolean complete = REQUIRED.stream().allMatch(pointer -> it.at(pointer).isTextual());
    try {
      return complete
          ? Optional.of(Json.MAPPER.treeToValue(it, ModelCallReference.class))
          : Optional.empty();
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }
}

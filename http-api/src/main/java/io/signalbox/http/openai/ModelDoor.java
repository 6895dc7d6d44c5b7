package io.signalbox.http.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.Lasting;
import io.signalbox.http.jobs.Jobs;
import io.signalbox.http.runs.Listing;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.catalog.Resource;
import io.signalbox.protocol.model.ModelRoute;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves the OpenAI-compatible API at {@code /v1} and below each job. A caller can use only the
 * models, routes and agents that its rights allow.
 */
public final class ModelDoor {
  private static final Pattern MODEL = Pattern.compile("[\\x21-\\x7e]{1,256}");
  private static final Set<String> ROLES =
      Set.of("system", "developer", "user", "assistant", "tool", "function");
  private final Exchanges exchanges;
  private final Lasting lasting;
  private final Set<String> priced;

  /**
   * Creates the endpoint. {@code priced} holds the provider models that the configuration lists.
   */
  public ModelDoor(Jobs jobs, Lasting lasting, Set<String> priced, InstantSource clock) {
    this.exchanges = new Exchanges(jobs.rooms(), jobs.starter(), jobs, clock);
    this.lasting = lasting;
    this.priced = Set.copyOf(priced);
  }

  public List<Endpoint> endpoints() {
    return Stream.of("/v1", Jobs.PATH + "/v1")
        .flatMap(
            at ->
                Stream.of(
                    post(at + "/chat/completions", this::chat),
                    post(at + "/responses", this::response),
                    post(at + "/embeddings", this::embeddings),
                    Endpoint.get(at + "/models", Endpoint.waiting(this::models)).needs("mcp:read")))
        .toList();
  }

  private Endpoint post(String path, BiFunction<Call, ObjectNode, Answer> answer) {
    return Endpoint.post(
            path,
            call ->
                lasting.streaming(
                    call.tenant(),
                    () ->
                        Patiently.run(
                            () -> {
                              if (!(call.json() instanceof ObjectNode request)
                                  || !request.path("model").isTextual()
                                  || !MODEL.matcher(request.path("model").asText()).matches()) {
                                throw OpenAiErrors.wrong(
                                    "model", "must name PROVIDER/MODEL, a route or agent:NAME");
                              }
                              return answer.apply(call, request);
                            })))
        .needs("mcp:write");
  }

  private Answer chat(Call call, ObjectNode request) {
    Exchange it = exchanges.begin(call, checked(request), false);
    return it.answer(
        new ChatTelling(request, it.id(), exchanges.clock().instant()),
        request.path("stream").asBoolean());
  }

  private Answer response(Call call, ObjectNode request) {
    Map<String, Exchanges.Past> known = new HashMap<>();
    Exchange it =
        exchanges.begin(
            call,
            checked(
                new ResponseRequests(id -> known.computeIfAbsent(id, _ -> exchanges.past(call, id)))
                    .chat(request)),
            request.hasNonNull("instructions"));
    return it.answer(
        new ResponseTelling(request, it.id(), exchanges.clock().instant()),
        request.path("stream").asBoolean());
  }

  private Answer embeddings(Call call, ObjectNode request) {
    JsonNode input = request.path("input");
    if (!input.isTextual() && !(input.isArray() && !input.isEmpty())) {
      throw OpenAiErrors.wrong("input", "must be a string or a non-empty array");
    }
    Exchange it =
        exchanges.begin(
            call,
            request.deepCopy().remove(List.of("encoding_format", "messages", "stream")),
            false);
    return it.answer(new ChatTelling(request, it.id(), exchanges.clock().instant()), false);
  }

  private static ObjectNode checked(ObjectNode request) {
    JsonNode messages = request.path("messages");
    if (!messages.isArray()
        || messages.isEmpty()
        || !messages.valueStream().allMatch(it -> ROLES.contains(it.path("role").asText()))) {
      throw OpenAiErrors.wrong("messages", "must be a list of messages, each with a role");
    }
    for (String name : List.of("max_tokens", "max_completion_tokens", "n")) {
      if (request.hasNonNull(name)
          && !(request.get(name).canConvertToInt() && request.get(name).asInt() > 0)) {
        throw OpenAiErrors.wrong(name, "must be a positive integer");
      }
    }
    return request;
  }

  private Answer models(Call call) {
    Listing listing = new Listing(exchanges.rooms(), call.tenant());
    ObjectNode list = Json.object().put("object", "list");
    ArrayNode data = list.putArray("data");
    Stream.of(
            Patiently.get(listing.all(ModelRoute.KIND)).stream().map(Resource::name),
            Patiently.get(listing.all("agent")).stream().map(it -> Exchanges.AGENT + it.name()),
            priced.stream().filter(it -> !it.endsWith("*")).sorted())
        .flatMap(it -> it)
        .filter(it -> call.by().rights().anywhere(Exchanges.permission(it)))
        .forEach(
            it ->
                data.addObject()
                    .put("id", it)
                    .put("object", "model")
                    .put("created", 0)
                    .put("owned_by", "signalbox"));
    return Answer.ok(list);
  }
}

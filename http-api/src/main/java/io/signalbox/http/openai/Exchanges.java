package io.signalbox.http.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.jobs.Jobs;
import io.signalbox.http.jobs.Transcript;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Hashes;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.job.JobWish;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.view.ViewQuery;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Starts model and agent calls, either inside a job or as standalone runs, and loads earlier
 * responses from the journal. Methods block, so call them on a virtual thread.
 */
record Exchanges(Rooms rooms, Starter starter, Jobs jobs, InstantSource clock) {
  static final String AGENT = "agent:";

  /** A response ID contains either its run ID or the number of its call in the job. */
  private static final Pattern ID =
      Pattern.compile("(?:resp|msg|fc)_(([0-9a-f-]{36})|[0-9a-f]{16}-([1-9]\\d{0,8}))(?:_\\d+)?");

  /** This is longer than the cluster needs to recover from the loss of a node. */
  private static final Duration FAILOVER = Duration.ofSeconds(45);

  private static final Duration SOON = Duration.ofSeconds(4);

  /** A completed exchange. Its messages do not include its instructions. */
  record Past(String id, List<JsonNode> messages, JsonNode reply) {}

  static String permission(String model) {
    return model.startsWith(AGENT) ? model + ":message" : Chat.permission(model);
  }

  /**
   * Starts a call. {@code instructed} is true if the first message holds instructions for this
   * request only.
   */
  Exchange begin(Call call, ObjectNode request, boolean instructed) {
    String model = request.path("model").asText();
    if (!call.by().rights().anywhere(permission(model))) {
      throw Problem.notPermitted(permission(model));
    }
    ObjectNode input =
        Json.object()
            .put("model", model)
            .put("owner", call.by().id())
            .put("instructed", instructed)
            .set("request", request);
    boolean agent = model.startsWith(AGENT);
    Starter.Wanted wanted =
        agent
            ? Starter.Wanted.builtin("ask-agent", input.setAll(message(model, request)))
            : Starter.Wanted.builtin("ask-model", input);
    if (Jobs.has(call)) {
      Transcript known = Transcript.of(request, clock.instant());
      RunReply.IsCall taken =
          jobs.ask(
              call,
              new JobWish.Model(
                  model, known.print(), agent ? wanted.asChild() : input, known.shown()),
              FAILOVER);
      return new Exchange(rooms.runs(), Jobs.run(call), id(call, taken.call()), model, taken);
    }
    // Without streaming, wait briefly for the result, which saves a query to the run if the model
    // is fast.
    RunView begun =
        Patiently.get(
            starter.found(
                call, wanted, Optional.of(SOON).filter(_ -> !request.path("stream").asBoolean())));
    RunId run = new RunId(call.tenant(), begun.id());
    Optional<Outcome> done =
        begun
            .output()
            .map(
                it ->
                    new Outcome.Succeeded(
                        Patiently.get(rooms.shown().blobs().checkOut(call.tenant(), it)),
                        Usage.NONE));
    return new Exchange(
        rooms.runs(),
        run,
        run.id(),
        model,
        new RunReply.IsCall(0, false, "", done, Optional.empty()));
  }

  private static String id(Call call, long number) {
    return Hashes.sha256(Jobs.run(call).text()).substring(0, 16) + "-" + number;
  }

  /**
   * Builds an agent's input. The last message is its task, and the earlier messages are its data.
   */
  private static ObjectNode message(String model, JsonNode request) {
    List<JsonNode> messages = request.path("messages").valueStream().toList();
    if (messages.isEmpty() || !request.path("tools").isEmpty()) {
      throw OpenAiErrors.wrong(
          "model", "names an agent, so the request must have messages and must not have tools");
    }
    ObjectNode data = Json.object();
    messages
        .subList(0, messages.size() - 1)
        .forEach(it -> data.withArrayProperty("conversation").add(it));
    return Json.object()
        .put("agent", model.substring(AGENT.length()))
        .put("message", Chat.text(messages.getLast().path("content")))
        .put("session", "")
        .set("data", data);
  }

  /**
   * Loads one of the caller's own earlier exchanges. An exchange of a job is found only through
   * that job's endpoint.
   */
  Past past(Call call, String id) {
    Problem missing =
        OpenAiErrors.wrong(
                "previous_response_id",
                "or an item ID does not refer to a response that you received from this endpoint")
            .withCode(ErrorCode.PREVIOUS_RESPONSE_NOT_FOUND);
    Matcher parts = ID.matcher(id);
    if (!parts.matches()) {
      throw missing;
    }
    long number = parts.group(3) == null ? 0 : Long.parseLong(parts.group(3));
    if (number > 0 && !(Jobs.has(call) && id(call, number).equals(parts.group(1)))) {
      throw missing;
    }
    RunId run = number == 0 ? new RunId(call.tenant(), parts.group(2)) : Jobs.run(call);
    try {
      JsonNode input =
          Patiently.get(
              (number == 0 ? rooms.runs().get(run).thenApply(RunView::input) : asked(run, number))
                  .thenCompose(it -> rooms.shown().blobs().checkOut(call.tenant(), it)));
      if (!input.path("owner").asText().equals(call.by().id()) || !input.has("instructed")) {
        throw missing;
      }
      RunReply.IsCall stand =
          rooms
              .runs()
              .call(run, SOON, to -> new RunCommand.Follow(number, 0, false, to))
              .orElseThrow(
                  () ->
                      Problem.notReady(
                          "The earlier response is not available yet. Retry in a moment.", SOON));
      if (!(stand.outcome().orElse(null) instanceof Outcome.Succeeded ok)) {
        throw missing;
      }
      return new Past(
          parts.group(1),
          input
              .at("/request/messages")
              .valueStream()
              .skip(input.path("instructed").asInt())
              .toList(),
          Exchange.completion(parts.group(1), input.path("model").asText(), ok.result())
              .at(Chat.MESSAGE));
    } catch (Problem e) {
      throw e.status() == 404 ? missing : e;
    }
  }

  /** Loads the input of a job's call, which is in the event that follows the call's first event. */
  private CompletionStage<JsonNode> asked(RunId run, long number) {
    return rooms
        .views()
        .ask(ViewQuery.Reply.Events.class, to -> new ViewQuery.History(run, number, 1, to))
        .thenApply(
            page ->
                page.items().stream()
                    .map(it -> it.data().path("arguments"))
                    .map(it -> it.has("input") ? it.get("input") : it)
                    .findFirst()
                    .orElseGet(Json::object));
  }
}

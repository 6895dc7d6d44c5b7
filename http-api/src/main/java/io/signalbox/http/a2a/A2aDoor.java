package io.signalbox.http.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.Lasting;
import io.signalbox.http.mcp.McpDoors;
import io.signalbox.http.mcp.Rpc;
import io.signalbox.http.runs.Decisions;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Events;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.http.wire.Responses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Prints;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.Older;
import io.signalbox.protocol.a2a.Pushes;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Serves Agent2Agent 1.0 and 0.3 over JSON-RPC, at {@code /a2a/SKILL} for one skill and at {@code
 * /a2a} for all skills. The method name determines the protocol version of a request.
 */
public record A2aDoor(
    Rooms rooms,
    Starter starter,
    Decisions decisions,
    Pushes pushes,
    Lasting lasting,
    McpDoors doors) {
  /** The response must start within this time, or the connection would be closed as idle. */
  private static final Duration SILENCE = Duration.ofSeconds(50);

  /** Clients of version 0.3 send no version header, so their agent card has its own path. */
  private static final String OLDER = "/a2a/{skill}/" + Older.VERSION;

  private static final Pattern SNAKE = Pattern.compile("_([a-z])");

  public List<Endpoint> endpoints() {
    Endpoint.Handler post =
        call -> lasting.streaming(call.tenant(), () -> Patiently.run(() -> post(call)));
    return List.of(
        Endpoint.get(A2a.CARD, Endpoint.waiting(this::card)).open(),
        Endpoint.get("/a2a/{skill}" + A2a.CARD, Endpoint.waiting(this::card)).needs("mcp:read"),
        Endpoint.get(OLDER + A2a.CARD, Endpoint.waiting(this::card)).needs("mcp:read"),
        Endpoint.post("/a2a", post).needs("mcp:write"),
        Endpoint.post("/a2a/{skill}", post).needs("mcp:write"));
  }

  private Answer card(Call call) {
    ObjectNode card =
        card(
            call,
            call.endpoint().pattern().startsWith(OLDER)
                || call.header(A2a.HEADER).orElse("").startsWith(Older.VERSION));
    return new Answer.Other(
        HttpResponse.create()
            .withEntity(ContentTypes.APPLICATION_JSON, Responses.bytes(card))
            .addHeaders(
                List.of(
                    RawHeader.create("Cache-Control", "private, max-age=60"),
                    RawHeader.create("Vary", A2a.HEADER),
                    RawHeader.create("ETag", "\"" + Prints.of(card) + "\""))));
  }

  private ObjectNode card(Call call, boolean older) {
    Optional<Skill> only =
        Optional.ofNullable(call.path().get("skill")).map(it -> Skill.named(rooms, call, it));
    String address =
        doors.resource(call.request()).replaceFirst("/mcp$", "")
            + "/a2a"
            + only.map(it -> "/" + it.id()).orElse("");
    return Cards.of(
        address,
        only,
        only.isEmpty() && call.principal().isPresent()
            ? Skill.all(rooms, call)
            : only.stream().toList(),
        older);
  }

  private Answer post(Call call) {
    JsonNode id = NullNode.getInstance();
    try {
      JsonNode request = read(call);
      id = request.path("id");
      if (!request.path("jsonrpc").asText().equals("2.0") || !request.path("method").isTextual()) {
        throw A2aFault.Kind.INVALID_REQUEST.because(
            "The body must be a single JSON-RPC 2.0 request.");
      }
      if (!call.header(A2a.HEADER).orElse("").matches("|(1\\.0|0\\.3)(\\.\\d+)?")) {
        throw A2aFault.Kind.VERSION_NOT_SUPPORTED.because(
            "Only A2A versions 1.0 and 0.3 are supported.");
      }
      return answer(call, request);
    } catch (A2aFault | Problem | Refusing e) {
      // A transient failure is returned as an HTTP status, so that it is neither stored for
      // idempotent replay nor treated as final.
      if (!(e instanceof A2aFault) && Problems.of(e).status() >= 500) {
        throw e;
      }
      return Answer.ok(A2aFault.message(id, e));
    }
  }

  private static JsonNode read(Call call) {
    try {
      return call.json();
    } catch (Problem e) {
      throw (e.status() == 415
              ? A2aFault.Kind.CONTENT_TYPE_NOT_SUPPORTED
              : A2aFault.Kind.JSON_PARSE)
          .because(e.detail());
    }
  }

  private Answer answer(Call call, JsonNode request) {
    String named = request.path("method").asText();
    String method = Older.METHODS.getOrDefault(named, named);
    boolean older = !method.equals(named);
    JsonNode params =
        older ? Older.readParams(method, request.path("params")) : camel(request.path("params"));
    UnaryOperator<JsonNode> told =
        it -> Rpc.result(request.path("id"), older ? Older.writeResult(method, it) : it);
    Tasks tasks = new Tasks(rooms, call);
    Receivers receivers = new Receivers(tasks, pushes, older);
    Messages messages = new Messages(tasks, starter, decisions, receivers);
    return switch (method) {
      case "SendMessage" -> sent(tasks, messages.take(params), params.path("configuration"), told);
      case "SendStreamingMessage" ->
          stream(new TaskNews(tasks, messages.take(params), false), told);
      case "SubscribeToTask" ->
          stream(
              new TaskNews(tasks, open(tasks, params, A2aFault.Kind.UNSUPPORTED_OPERATION), true),
              told);
      default ->
          Answer.ok(
              told.apply(
                  switch (method) {
                    case "GetTask" -> tasks.shown(tasks.find(params.path("id")), params);
                    case "ListTasks" -> tasks.list(params);
                    case "CancelTask" ->
                        tasks.shown(
                            Patiently.get(
                                rooms
                                    .runs()
                                    .cancel(
                                        tasks.id(
                                            open(tasks, params, A2aFault.Kind.TASK_NOT_CANCELABLE)),
                                        call.by().id(),
                                        "The A2A client cancelled its task.")),
                            Json.object());
                    case "CreateTaskPushNotificationConfig" ->
                        receivers.put(tasks.find(params.path("taskId")), Receivers.checked(params));
                    case "GetTaskPushNotificationConfig" -> receivers.get(params);
                    case "ListTaskPushNotificationConfigs" ->
                        Json.tree(Map.of("configs", receivers.all(params)));
                    case "DeleteTaskPushNotificationConfig" -> receivers.delete(params);
                    case "GetExtendedAgentCard" -> card(call, older);
                    default ->
                        throw A2aFault.Kind.METHOD_NOT_FOUND.because("There is no such method.");
                  }));
    };
  }

  /**
   * Converts field names to camel case, because ProtoJSON also allows the names from the proto
   * file.
   */
  private static JsonNode camel(JsonNode node) {
    if (!node.isContainerNode()) {
      return node;
    }
    if (node.isArray()) {
      return Json.MAPPER.createArrayNode().addAll(node.valueStream().map(A2aDoor::camel).toList());
    }
    ObjectNode read = Json.object();
    node.forEachEntry(
        (name, value) ->
            read.set(
                SNAKE.matcher(name).replaceAll(it -> it.group(1).toUpperCase(Locale.ROOT)),
                name.equals("data") || name.equals("metadata") ? value : camel(value)));
    return read;
  }

  private static RunView open(Tasks tasks, JsonNode params, A2aFault.Kind otherwise) {
    return Optional.of(tasks.find(params.path("id")))
        .filter(it -> !it.status().ended())
        .orElseThrow(() -> otherwise.because("The task has already ended."));
  }

  private static Answer sent(
      Tasks tasks, RunView run, JsonNode options, UnaryOperator<JsonNode> told) {
    if (options.path("returnImmediately").asBoolean()) {
      return Answer.ok(told.apply(result(tasks, run, options)));
    }
    TaskNews news = new TaskNews(tasks, run, false);
    for (long end = System.nanoTime() + SILENCE.toNanos();
        !news.isOver() && System.nanoTime() < end; ) {
      news.next();
    }
    return news.isOver()
        ? Answer.ok(told.apply(result(tasks, news.run(), options)))
        : Events.of(
            ContentTypes.APPLICATION_JSON,
            () ->
                Optional.of(news)
                    .filter(it -> !it.isOver())
                    .map(TaskNews::next)
                    .map(
                        _ ->
                            news.isOver()
                                ? told.apply(result(tasks, news.run(), options)).toString()
                                : "\n"));
  }

  /** Returns the task, or only a message if the workflow's output is an agent message. */
  private static JsonNode result(Tasks tasks, RunView run, JsonNode options) {
    ObjectNode task = tasks.shown(run, options);
    return run.output().filter(it -> it.path("role").asText().equals("ROLE_AGENT")).isPresent()
        ? Json.object()
            .set(
                "message",
                A2a.message("AGENT", run.id(), "")
                    .put("contextId", Tasks.context(run))
                    .set("parts", task.at("/artifacts/0/parts")))
        : Json.object().set("task", task);
  }

  private static Answer stream(TaskNews news, UnaryOperator<JsonNode> told) {
    return Events.stream(
        () ->
            Optional.of(news)
                .filter(it -> !it.isOver())
                .map(TaskNews::next)
                .map(
                    all ->
                        all.isEmpty()
                            ? ": still here\n\n"
                            : all.stream()
                                .map(told)
                                .map(Events::data)
                                .collect(Collectors.joining())));
  }
}

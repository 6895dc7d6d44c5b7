package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The model {@code a2a/TOOL}, which makes an agent a proxy for a remote agent. It passes the
 * message to that tool, so that the call is checked by policies and journalled like any other, and
 * it replies with the result.
 *
 * <p>A reply's metadata names the remote context and task. The session's next message continues
 * that context, and also the task if it waits for the client.
 */
final class A2aProxyModel implements ModelClient {
  private static final Usage NO_TOKENS = new Usage(1, 0, 0, 0);
  private static final String COMPLETED = "completed";
  private static final String AUTH_REQUIRED = "auth-required";
  private static final String TASK = "taskId";
  private static final String CONTEXT = "contextId";

  @Override
  public ModelAnswer generate(ModelRequest request) {
    JsonNode result = request.scriptInputs().path("result");
    if (result.isMissingNode()) {
      return send(request, ModelAnswer.isRemoteQuestion(previous(request)));
    }
    JsonNode sent = lastArguments(request);
    boolean onlyFetched = sent.equals(fetchArguments(request));
    String code = request.scriptInputs().path("code").asText();
    boolean closed =
        sent.has(TASK) && code.equals(ErrorCode.REMOTE_TASK_CLOSED.asField().orElseThrow());
    if (closed) {
      // The remote agent refused the message and has not acted. A task that waited for
      // authentication goes on by itself, so its result may be ready.
      return !onlyFetched && previous(request).path("state").asText().equals(AUTH_REQUIRED)
          ? call(request, fetchArguments(request))
          : send(request, false);
    }
    if (!result.isObject()) {
      String reason = request.scriptInputs().path("failure").asText(result.asText());
      return new ModelAnswer.Failed(
          422,
          "The call to the remote agent %s has no result. %s".formatted(request.model(), reason));
    }
    String state = result.path("state").asText();
    if (state.equals(COMPLETED) || ModelAnswer.isRemoteQuestion(result)) {
      return reply(request, result, !sent.has(TASK));
    }
    return onlyFetched
        ? send(request, false)
        : new ModelAnswer.Failed(422, describeFailure(request, result));
  }

  private static String describeFailure(ModelRequest request, JsonNode result) {
    String reason =
        (result.path("message").asText() + " " + (hasData(result) ? result.get("data") : ""))
            .strip();
    String ending = reason.isEmpty() ? ", and the agent gave no reason." : ": " + reason;
    return "Task '%s' of the remote agent %s has the state %s%s"
        .formatted(
            result.path(TASK).asText(), request.model(), result.path("state").asText(), ending);
  }

  private static boolean hasData(JsonNode result) {
    return result.hasNonNull("data") && !result.get("data").equals(Json.object());
  }

  /** Returns the text of a reply whose remote task has none. */
  private static String describeWithoutText(JsonNode result) {
    if (hasData(result)) {
      return result.get("data").toString();
    }
    if (ModelAnswer.isRemoteQuestion(result)) {
      return result.path("state").asText().equals(AUTH_REQUIRED)
          ? "The remote agent requires authentication."
          : "The remote agent requires input.";
    }
    return Attachment.labels(Attachment.listOf(result.path(Attachment.FIELD)));
  }

  /** Returns the metadata of the session's last reply from this remote agent. */
  private static JsonNode previous(ModelRequest request) {
    JsonNode previous = request.scriptInputs().path("previous");
    return previous.path("model").asText().equals(request.model()) ? previous : Json.object();
  }

  private static JsonNode lastArguments(ModelRequest request) {
    return request.messages().reversed().stream()
        .flatMap(
            it -> it instanceof PromptMessage.Agent agent ? agent.calls().stream() : Stream.empty())
        .map(ModelAnswer.Call::arguments)
        .findFirst()
        .orElseGet(Json::object);
  }

  private static ObjectNode fetchArguments(ModelRequest request) {
    return Json.object().put("message", "").put(TASK, previous(request).path(TASK).asText());
  }

  private static ModelAnswer send(ModelRequest request, boolean continuesTask) {
    PromptMessage.User message =
        request.messages().reversed().stream()
            .flatMap(it -> it instanceof PromptMessage.User user ? Stream.of(user) : Stream.empty())
            .findFirst()
            .orElseThrow();
    List<Attachment> files = message.attachments();
    int omitted = Math.max(0, files.size() - Attachment.MAX_COUNT);
    String notice = omitted == 0 ? "" : "\n[The first " + omitted + " files are left out.]";
    ObjectNode arguments = Json.object().put("message", message.text() + notice);
    (continuesTask ? Stream.of(CONTEXT, TASK) : Stream.of(CONTEXT))
        .filter(it -> previous(request).has(it) && accepts(request, it))
        .forEach(it -> arguments.set(it, previous(request).get(it)));
    if (request.scriptInputs().path("data") instanceof ObjectNode data
        && !data.isEmpty()
        && accepts(request, "data")) {
      arguments.set("data", data);
    }
    // Files are sent even if the schema forbids them, so that the call fails instead of losing
    // them.
    if (!files.isEmpty()) {
      arguments.set(Attachment.FIELD, Attachment.toJson(files.subList(omitted, files.size())));
    }
    return call(request, arguments);
  }

  /** A tool that has its own schema may forbid further arguments. */
  private static boolean accepts(ModelRequest request, String argument) {
    return request.tools().stream()
        .filter(it -> it.name().equals(request.model()))
        .allMatch(
            it ->
                it.parameters().path("properties").has(argument)
                    || it.parameters().path("additionalProperties").asBoolean(true));
  }

  private static ModelAnswer call(ModelRequest request, ObjectNode arguments) {
    var call = new ModelAnswer.Call("", request.model(), arguments);
    return new ModelAnswer.ToolCalls("", List.of(call), metadata(request), NO_TOKENS);
  }

  private static ModelAnswer reply(ModelRequest request, JsonNode result, boolean isNewTask) {
    ObjectNode metadata = metadata(request);
    Stream.of("state", CONTEXT, TASK)
        .filter(it -> result.path(it).isTextual())
        .forEach(it -> metadata.set(it, result.get(it)));
    JsonNode previous = previous(request);
    Optional.ofNullable(previous.get(CONTEXT)).ifPresent(it -> metadata.putIfAbsent(CONTEXT, it));
    if (isNewTask && ModelAnswer.isRemoteQuestion(previous)) {
      metadata.set("closedTaskId", previous.get(TASK));
    }
    String text = result.path("message").asText();
    if (text.isEmpty()) {
      text = describeWithoutText(result);
    }
    if (!result.path("data").isEmpty()) {
      metadata.set(ModelAnswer.REMOTE_DATA, result.get("data"));
    }
    return new ModelAnswer.Text(text, metadata, NO_TOKENS);
  }

  private static ObjectNode metadata(ModelRequest request) {
    return Json.object()
        .put("provider", "a2a")
        .put("model", request.model())
        .put("scripted", false);
  }
}

package io.signalbox.a2a.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Lists;
import io.signalbox.a2a.wire.A2a;
import io.signalbox.a2a.wire.A2aLegacyTranslator;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.http.ToolCredential;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.formats.file.A2aFiles;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import io.signalbox.protocol.tool.A2aMethods;
import io.signalbox.protocol.tool.ToolRisk;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Executes the DSL's {@code call: a2a} and tools of kind a2a. A message is sent once. Its task is
 * then polled until it ends or requires input.
 */
record A2aExecutor(ToolExecutor http, Map<String, ToolCredential> credentials, InstantSource clock)
    implements ToolExecutor {
  @Override
  public Outcome send(Perform request) throws CallException {
    return ToolOutcomes.succeeded(
        request.tool().isPresent()
            ? executeToolCall(request, request.tool().get().config())
            : executeDslCall(request));
  }

  /**
   * The DSL uses the method names, parameters and results of A2A 0.3, regardless of the remote
   * agent's version.
   */
  private JsonNode executeDslCall(Perform request) throws CallException {
    ObjectNode options = request.arguments().deepCopy();
    String requestedMethod = options.path("method").asText();
    String method = A2aMethods.currentName(requestedMethod);

    JsonNode given =
        options.path("parameters").isObject() ? options.get("parameters") : Json.object();
    ObjectNode params = (ObjectNode) A2aLegacyTranslator.readParams(method, given);
    if (params.path("message") instanceof ObjectNode message) {
      message.putIfAbsent("messageId", TextNode.valueOf(IdempotencyMarker.of(request).text()));
      message.putIfAbsent("role", TextNode.valueOf("ROLE_USER"));
    }
    boolean card = options.path("card").asBoolean();
    A2aClient direct = new A2aClient(http, request, options.retain("endpoint", "secrets"), true);
    A2aClient peer = card ? direct.resolveFromCard() : direct;
    List<JsonNode> results =
        (method.equals(A2aTaskFollower.SEND)
                ? List.of(new A2aTaskFollower(peer, clock).send(params))
                : peer.invoke(method, params))
            .stream().map(it -> A2aLegacyTranslator.writeResult(method, it)).toList();
    boolean isStreaming = method.equals("SendStreamingMessage") || method.equals("SubscribeToTask");
    return isStreaming ? Json.tree(results) : results.getFirst();
  }

  private JsonNode executeToolCall(Perform request, JsonNode config) throws CallException {
    String address = config.path("url").asText();
    String card = address.endsWith(".json") ? address : address.replaceAll("/+$", "") + A2a.CARD;
    ObjectNode options = Json.object();
    var access = UpstreamAccess.of(config);
    new UpstreamAccess(access.sharedPolicy(), access.tls())
        .addTo(options.putObject("endpoint").put("uri", card));
    if (config.has("credential")) {
      ToolCredential credential = credentials.get(config.get("credential").asText());
      if (credential == null) {
        throw CallException.invalid("/config/credential is not configured")
            .withCode(ErrorCode.CONFIGURATION_INVALID);
      }
      if (credential.query().isPresent()) {
        throw CallException.invalid(
                "/config/credential is a query parameter, but an A2A tool needs a header")
            .withCode(ErrorCode.CONFIGURATION_INVALID);
      }
      var value = credential.valueFor(HttpRequestEncoder.uri(card, Json.object()));
      options.putObject("headers").put(credential.header(), value);
    }
    ObjectNode message = toMessage(request);
    var follower =
        new A2aTaskFollower(new A2aClient(http, request, options, false).resolveFromCard(), clock);
    return toResult(
        message.path("parts").isEmpty()
            ? follower.follow(message.path("taskId").asText())
            : follower.send(Json.object().set("message", message)));
  }

  /** Returns the message for the arguments. It has no parts if they only name a task. */
  private static ObjectNode toMessage(Perform request) throws CallException {
    JsonNode arguments = request.arguments();
    String text = arguments.path("message").asText();
    ObjectNode message = A2a.message("USER", IdempotencyMarker.of(request).text(), text);
    Stream.of("taskId", "contextId")
        .filter(it -> !arguments.path(it).asText("").isEmpty())
        .forEach(it -> message.set(it, arguments.get(it)));
    ArrayNode parts = message.withArrayProperty("parts");
    if (!arguments.path("data").isEmpty()) {
      parts.addObject().set("data", arguments.get("data"));
    }
    if (arguments.hasNonNull(Attachment.FIELD)) {
      Optional<String> error = Attachment.findError(arguments.get(Attachment.FIELD));
      if (error.isPresent()) {
        throw CallException.invalid("The argument attachments " + error.get() + ".")
            .withCode(ErrorCode.ARGUMENTS_INVALID);
      }
      Attachment.listOf(arguments.get(Attachment.FIELD))
          .forEach(it -> parts.add(A2aFiles.toPart(it)));
    }
    // Some agents reject an empty text part.
    if (text.isEmpty() && (parts.size() > 1 || message.has("taskId"))) {
      parts.remove(0);
    }
    return message;
  }

  /** Flattens a {@code SendMessageResponse} into a tool result that a model can read easily. */
  private static JsonNode toResult(JsonNode response) {
    JsonNode task = response.path("task");
    ArrayNode parts = parts(response);
    String state = A2aLegacyTranslator.toLegacyEnum(task.at("/status/state").asText("completed"));
    String context = task.path("contextId").asText(response.at("/message/contextId").textValue());
    ObjectNode result =
        Json.object()
            .put("state", state)
            .put("message", A2a.text(parts))
            .put("taskId", task.path("id").textValue())
            .put("contextId", context);
    for (JsonNode part : parts) {
      if (A2aFiles.isFile(part)) {
        result.withArrayProperty("files").add(part);
        A2aFiles.toAttachment(part)
            .ifPresent(it -> result.withArrayProperty(Attachment.FIELD).add(it.toJson()));
      }
    }
    return result.removeNulls().set("data", A2a.data(parts));
  }

  private static ArrayNode parts(JsonNode response) {
    JsonNode task = response.path("task");
    ArrayNode parts = Json.MAPPER.createArrayNode();
    artifactParts(task).forEach(it -> parts.addAll(joinChunks(it)));
    // Some agents repeat their artifact as the final status message.
    String artifactText = A2a.text(parts);
    Stream<JsonNode> statusParts = task.at("/status/message/parts").valueStream();
    statusParts.filter(it -> !artifactText.equals(it.path("text").textValue())).forEach(parts::add);
    response.at("/message/parts").forEach(parts::add);
    // Others answer in the message of an earlier status, which has since moved to the history.
    JsonNode last = task.path("history").path(task.path("history").size() - 1);
    if (parts.isEmpty() && last.path("role").asText().equals("ROLE_AGENT")) {
      last.path("parts").forEach(parts::add);
    }
    return parts;
  }

  /** Returns the parts of each artifact. Some agents list an artifact once for each chunk. */
  private static List<List<JsonNode>> artifactParts(JsonNode task) {
    Map<String, List<JsonNode>> byId = new LinkedHashMap<>();
    for (JsonNode artifact : task.path("artifacts")) {
      String id = artifact.path("artifactId").asText("");
      String key = id.isEmpty() ? "index " + byId.size() : "id " + id;
      artifact.path("parts").forEach(byId.computeIfAbsent(key, _ -> new ArrayList<>())::add);
    }
    return List.copyOf(byId.values());
  }

  /** A task keeps each appended chunk as a part of its own, split anywhere in a word or a file. */
  private static List<JsonNode> joinChunks(List<JsonNode> parts) {
    List<JsonNode> joined = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= parts.size(); end++) {
      if (end == parts.size() || !continues(parts.subList(start, end), parts.get(end))) {
        joined.add(join(parts.subList(start, end)));
        start = end;
      }
    }
    return joined;
  }

  private static boolean continues(List<JsonNode> chunks, JsonNode part) {
    JsonNode first = chunks.getFirst();
    if (first.has("text") || part.has("text")) {
      return first.has("text") && part.has("text");
    }
    String name = part.path("filename").asText("");
    String type = part.path("mediaType").asText("");
    String firstName = first.path("filename").asText("");
    return first.hasNonNull("raw")
        && part.hasNonNull("raw")
        && (name.isEmpty() ? type.isEmpty() && !firstName.isEmpty() : name.equals(firstName))
        && (type.isEmpty() || type.equals(first.path("mediaType").asText()))
        && !FileBoundary.liesBetween(
            Lists.transform(chunks, it -> it.path("raw").asText()), part.path("raw").asText());
  }

  private static String concatenate(List<JsonNode> chunks, String field) {
    return chunks.stream().map(it -> it.get(field).asText()).collect(Collectors.joining());
  }

  private static JsonNode join(List<JsonNode> chunks) {
    if (chunks.size() == 1 || !(chunks.getFirst() instanceof ObjectNode first)) {
      return chunks.getFirst();
    }
    if (first.has("text")) {
      return Json.object().put("text", concatenate(chunks, "text"));
    }
    var bytes = new ByteArrayOutputStream();
    for (JsonNode chunk : chunks) {
      var decoded = A2aFiles.decode(chunk.get("raw").asText());
      if (decoded.isEmpty()) {
        // The chunks are not Base64 each, so the agent may have split the encoded text.
        return first.deepCopy().put("raw", concatenate(chunks, "raw"));
      }
      bytes.writeBytes(decoded.get());
    }
    return first.deepCopy().put("raw", Base64.getEncoder().encodeToString(bytes.toByteArray()));
  }

  /**
   * Tells the next chunk of a file from another file of the same name. Chunks of logs and tables
   * often begin alike, so only a format's signature starts a file. All methods are pure.
   */
  private static final class FileBoundary {
    /** The first bytes of the formats whose files are damaged if they are concatenated. */
    private static final List<Pattern> SIGNATURES =
        Stream.of(
                "\\x89PNG",
                "\\xFF\\xD8\\xFF",
                "GIF8[79]a",
                "II\\*\\x00|MM\\x00\\*",
                "RIFF....(WEBP|WAVE|AVI )",
                "....ftyp",
                "ID3[\\x02-\\x04]",
                "fLaC",
                "%PDF-",
                "<\\?xml |<svg ",
                "(?i)<!doctype ")
            .map(it -> Pattern.compile(it, Pattern.DOTALL))
            .toList();

    /** The number of Base64 characters that hold the longest signature. */
    private static final int SIGNATURE_LENGTH = 16;

    private static final String ZIP_ENTRY = "PK\3\4";
    private static final String ZIP_END = "PK\5\6";
    private static final int ZIP_END_LENGTH = 22;
    private static final long ZIP64_OFFSET = 0xFFFFFFFFL;

    /** An archive is not examined further back than this, so that the time stays linear. */
    private static final int MAX_ZIP_CHUNKS = 10_000;

    /** Returns whether a new file begins after the chunks. All values are Base64. */
    static boolean liesBetween(List<String> chunks, String next) {
      String one = firstBytes(chunks.getFirst());
      String other = firstBytes(next);
      // Each entry of an archive has the signature, and an image may follow a prolog or be nested.
      if (other.startsWith(ZIP_ENTRY)) {
        return one.startsWith(ZIP_ENTRY) && isWholeZip(chunks);
      }
      if (other.startsWith("<svg ") && !bytes(chunks.getLast()).stripTrailing().endsWith("svg>")) {
        return false;
      }
      return SIGNATURES.stream()
          .anyMatch(it -> it.matcher(one).lookingAt() && it.matcher(other).lookingAt());
    }

    /** The last record states where it lies, which tells it from that of an archive in an entry. */
    private static boolean isWholeZip(List<String> chunks) {
      String last = bytes(chunks.getLast());
      int end = last.lastIndexOf(ZIP_END);
      if (end < 0 || end + ZIP_END_LENGTH > last.length() || chunks.size() > MAX_ZIP_CHUNKS) {
        return false;
      }
      long before = chunks.stream().mapToLong(FileBoundary::length).sum() - last.length();
      long directoryOffset = number(last, end + 16);
      return directoryOffset == ZIP64_OFFSET
          || directoryOffset + number(last, end + 12) == before + end;
    }

    private static long length(String base64) {
      int padding = base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0;
      return (base64.length() - padding) * 3L / 4;
    }

    private static long number(String bytes, int at) {
      long value = 0;
      for (int i = 3; i >= 0; i--) {
        value = (value << 8) | bytes.charAt(at + i);
      }
      return value;
    }

    private static String firstBytes(String base64) {
      return bytes(base64.substring(0, Math.min(base64.length(), SIGNATURE_LENGTH)));
    }

    private static String bytes(String base64) {
      return A2aFiles.decode(base64)
          .map(it -> new String(it, StandardCharsets.ISO_8859_1))
          .orElse("");
    }
  }

  /**
   * Sends a message once and polls its task until the task ends, needs the client or is gone.
   * Methods block and return a {@code SendMessageResponse}.
   */
  private record A2aTaskFollower(A2aClient peer, InstantSource clock) {
    static final String SEND = "SendMessage";
    private static final String GET = "GetTask";
    private static final int TASK_NOT_FOUND = -32001;
    private static final ExponentialBackoff POLL_BACKOFF =
        new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(2));

    /** The part of the lease that is reserved for delivering the outcome to the run. */
    private static final Duration LEASE_MARGIN = Duration.ofSeconds(5);

    /** A replica of the agent may not know a new task at once, so one such answer is not final. */
    private static final int MAX_MISSING_POLLS = 3;

    /** A proxy may refuse requests while the agent restarts, so these get more time. */
    private static final int MAX_REFUSED_POLLS = 8;

    /** The statuses of failures that waiting does not cure. 422 is a JSON-RPC error. */
    private static final Set<Integer> REFUSALS = Set.of(400, 401, 403, 404, 405, 409, 410, 422);

    JsonNode send(ObjectNode params) throws CallException {
      boolean waits = !params.at("/configuration/returnImmediately").asBoolean();
      (params.path("configuration") instanceof ObjectNode given
              ? given
              : params.putObject("configuration"))
          .put("returnImmediately", true);
      Instant sentAt = clock.instant().truncatedTo(ChronoUnit.MILLIS);
      JsonNode result = deliver(params);
      JsonNode task = result.path("task");
      boolean outdated = hasOutdatedStatus(task, params.path("message"), sentAt);
      return waits && (outdated || A2a.isInProgress(task))
          ? await(task, outdated ? task.path("status") : MissingNode.getInstance())
          : result;
    }

    /** Follows an existing task without sending it a message. */
    JsonNode follow(String taskId) throws CallException {
      JsonNode task = findTask(taskId).orElseThrow(() -> closed(taskId, "no longer exists"));
      return await(task, MissingNode.getInstance());
    }

    /**
     * Agents report a task that has ended with different codes, so the task itself is consulted.
     */
    private JsonNode deliver(ObjectNode params) throws CallException {
      String taskId = params.at("/message/taskId").asText("");
      boolean missing = false;
      try {
        List<JsonNode> replies = peer.exchange(SEND, params);
        missing = A2aClient.errorCode(replies) == TASK_NOT_FOUND;
        return peer.results(SEND, replies).getFirst();
      } catch (CallException e) {
        if (taskId.isEmpty() || !isRefusal(e)) {
          throw e;
        }
        Optional<String> reason = missing ? Optional.of("no longer exists") : whyClosed(taskId);
        throw reason.map(it -> closed(taskId, it)).orElse(e);
      }
    }

    private Optional<String> whyClosed(String taskId) {
      try {
        Optional<JsonNode> task = findTask(taskId);
        return task.isEmpty()
            ? Optional.of("no longer exists")
            : task.filter(A2a::isTerminal)
                .map(it -> it.at("/status/state").asText())
                .map(state -> "is already " + A2aLegacyTranslator.toLegacyEnum(state));
      } catch (CallException _) {
        return Optional.empty();
      }
    }

    /** An earlier attempt of this call may have ended the task, and the outcome is then unknown. */
    private CallException closed(String taskId, String reason) {
      String detail =
          "The remote agent's task '%s' %s. Send the message without taskId to start a new task."
              .formatted(taskId, reason);
      Outcome.Failed error =
          CallException.error("communication", 422, detail).withCode(ErrorCode.REMOTE_TASK_CLOSED);
      return new CallException(classifier().classify(new CallEnding.Conflict(error)));
    }

    /**
     * Returns whether the task still has the status that the message answers. The official SDKs
     * respond at an agent's first event, which need not be a new status. They keep the earlier
     * question in the history before the answer, and may remove it from the status.
     */
    private static boolean hasOutdatedStatus(JsonNode task, JsonNode message, Instant sentAt) {
      List<String> history =
          task.path("history").valueStream().map(it -> it.path("messageId").asText()).toList();
      int answer = history.lastIndexOf(message.path("messageId").asText());
      JsonNode question = task.at("/status/message/messageId");
      return message.hasNonNull("taskId")
          && A2a.isInterrupted(task)
          && answer >= 0
          && (question.isMissingNode() || history.subList(0, answer).contains(question.asText()))
          && !isAfter(task.at("/status/timestamp").asText(), sentAt);
    }

    private static boolean isAfter(String timestamp, Instant time) {
      try {
        return OffsetDateTime.parse(timestamp).toInstant().isAfter(time);
      } catch (DateTimeException _) {
        return false;
      }
    }

    private JsonNode await(JsonNode first, JsonNode outdatedStatus) throws CallException {
      String id = first.path("id").asText();
      JsonNode task = first;
      String lastFailure = "";
      int missing = 0;
      int refused = 0;
      for (int poll = 1;
          A2a.isInProgress(task) || outdatedStatus.equals(task.get("status"));
          poll++) {
        if (clock.instant().plus(LEASE_MARGIN).isAfter(peer.call().leaseUntil())) {
          if (!A2a.isInProgress(task)) {
            break;
          }
          throw CallException.unknown(
              "The remote agent did not finish task \"" + id + "\" in time." + lastFailure);
        }
        Blocking.pause(POLL_BACKOFF.after(poll));
        try {
          Optional<JsonNode> found = findTask(id);
          task = found.orElse(task);
          missing = found.isPresent() ? 0 : missing + 1;
          refused = 0;
          lastFailure = "";
        } catch (CallException e) {
          // The message was delivered, and a failed poll reveals nothing about the task.
          refused = isRefusal(e) ? refused + 1 : 0;
          lastFailure = " The last request for it failed: " + detail(e);
        }
        if (missing == MAX_MISSING_POLLS) {
          throw lost(
              "The remote agent accepted task '"
                  + id
                  + "' but no longer knows it. It may have been restarted.");
        }
        if (refused == MAX_REFUSED_POLLS) {
          throw lost(
              "The remote agent accepted task '%s' but refuses to report its state.".formatted(id)
                  + lastFailure);
        }
      }
      return Json.object().set("task", task);
    }

    /** Returns the task, or empty if the agent states that it does not exist. */
    private Optional<JsonNode> findTask(String id) throws CallException {
      ObjectNode params = Json.object().put("id", id);
      if (peer.call().tool().isPresent()) {
        params.put("historyLength", 1); // A tool's result needs at most the last message.
      }
      List<JsonNode> replies = peer.exchange(GET, params);
      return A2aClient.errorCode(replies) == TASK_NOT_FOUND
          ? Optional.empty()
          : Optional.of(peer.results(GET, replies).getFirst());
    }

    private CallException lost(String detail) {
      var error = CallException.error("communication", 502, detail);
      return new CallException(classifier().classify(new CallEnding.NoResponse(error)));
    }

    private OutcomeClassifier classifier() {
      return OutcomeClassifier.of(
          peer.call().tool().filter(it -> it.risk() == ToolRisk.READ).isEmpty(), peer.call());
    }

    private static boolean isRefusal(CallException e) {
      return e.outcome() instanceof Outcome.Failed failed && REFUSALS.contains(failed.status());
    }

    private static String detail(CallException e) {
      return switch (e.outcome()) {
        case Outcome.Failed it -> it.detail();
        case Outcome.Unknown it -> it.detail();
        case Outcome.Succeeded _, Outcome.Absent _ -> String.valueOf(e.getMessage());
      };
    }
  }
}

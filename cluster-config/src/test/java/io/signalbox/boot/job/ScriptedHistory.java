package io.signalbox.boot.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.boot.job.AgentScenario.Identity;
import io.signalbox.http.jobs.ModelRequestFingerprint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.RunReply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;

/**
 * A history that a test writes step by step. Each step names the task that it belongs to. A task
 * wants one call, however often it asks for it, and the job never sees the task's name.
 */
final class ScriptedHistory {
  static final int HOLD_MILLIS = 4_000;

  /** Everything that the job learns from a request. */
  record Seen(Instant at, JobRequest request, Optional<String> process) {}

  /**
   * A tool request and what the job would have to do with it.
   *
   * @param seen all requests up to and including this one
   * @param wanted the earlier call whose result the task wants; absent if it wants a new call
   * @param matched the earlier call that the job chose; absent if it started a new one
   */
  record Decision(List<Seen> seen, Optional<Long> wanted, Optional<Long> matched) {}

  final SimulatedJob job = new SimulatedJob(new Random(1), 0);
  final List<SimulatedAnswer> answersSinceDecision = new ArrayList<>();
  boolean hasRestarted;

  private final Identity identity;
  private final boolean callIds;
  private final List<Seen> seen = new ArrayList<>();
  private final List<Decision> decisions = new ArrayList<>();
  private final Map<String, Long> calls = new HashMap<>();
  private final Map<String, ArrayNode> transcripts = new HashMap<>();
  private final Map<String, String> results = new HashMap<>();
  private boolean isDecided;
  private int clients;
  private int requestId;

  ScriptedHistory(Identity identity, boolean callIds) {
    this.identity = identity;
    this.callIds = callIds;
    toolsTake(100);
  }

  ScriptedHistory toolsTake(int millis) {
    job.toolMillis = OptionalInt.of(millis);
    return this;
  }

  ScriptedHistory pause(int millis) {
    job.runFor(millis);
    return this;
  }

  /** The running agent opens a new client, which has its own session, connection and numbering. */
  ScriptedHistory openNewClient() {
    clients++;
    requestId = 0;
    return this;
  }

  ScriptedHistory restart() {
    hasRestarted = true;
    transcripts.clear();
    results.clear();
    return openNewClient();
  }

  /** Holds a whole conversation, in which the model asks for one payment. */
  ScriptedHistory serve(String task, String prompt) {
    ask(task, prompt).pay(task, 10).pause(500);
    ArrayNode messages = Objects.requireNonNull(transcripts.get(task));
    String id = messages.at("/1/tool_calls/0/id").asText();
    messages
        .addObject()
        .put("role", "tool")
        .put("tool_call_id", id)
        .put("content", results.get(task));
    return complete(messages, Json.object().put("role", "assistant").put("content", "Done."));
  }

  /** Sends a conversation's first model request. The model asks for a payment of 10. */
  ScriptedHistory ask(String task, String prompt) {
    ArrayNode messages = Json.MAPPER.createArrayNode();
    messages.addObject().put("role", "user").put("content", prompt);
    transcripts.put(task, messages);
    ObjectNode message = Json.object().put("role", "assistant");
    message
        .putArray("tool_calls")
        .addObject()
        .put("id", "call_" + seen.size())
        .putObject("function")
        .put("name", SimulatedJob.WRITE)
        .put("arguments", "{\"amount\":10}");
    return complete(messages, message);
  }

  private ScriptedHistory complete(ArrayNode messages, JsonNode message) {
    ObjectNode response = Json.object();
    response.putArray("choices").addObject().set("message", message);
    ModelRequestFingerprint print =
        ModelRequestFingerprint.of(Json.object().<ObjectNode>set("messages", messages), job.now());
    JobRequest request =
        new JobRequest.Model(
            "m",
            print.digest(),
            Json.object().put("model", "m").set("request", response),
            print.recentCalls(),
            print.formerDigest(),
            Optional.of(print.conversation()),
            Optional.of(sender()));
    job.whenSettled(
        send(request, process(false), job.newId()).call(),
        it -> messages.add(SimulatedAnswer.result(it).at(ChatFormat.MESSAGE_POINTER)));
    int sent = messages.size();
    while (messages.size() == sent) {
      pause(100);
    }
    return this;
  }

  ScriptedHistory pay(String task, int amount) {
    return call(task, SimulatedJob.WRITE, Json.object().put("amount", amount));
  }

  ScriptedHistory read(String task) {
    return call(task, SimulatedJob.READ, Json.object());
  }

  private ScriptedHistory call(String task, String tool, JsonNode arguments) {
    String callId =
        transcripts.containsKey(task)
            ? transcripts.get(task).at("/1/tool_calls/0/id").asText()
            : "call_" + seen.size();
    Instant heldUntil = job.now().plusMillis(HOLD_MILLIS);
    JobRequest.Tool request =
        new JobRequest.Tool(
            tool,
            tool,
            arguments,
            Optional.empty(),
            Optional.empty(),
            Optional.of(
                new JobRequest.ToolClient(
                    Optional.of(callId).filter(_ -> callIds),
                    Integer.toString(identity == Identity.SESSION_PER_CALL ? 1 : ++requestId),
                    heldUntil,
                    Optional.empty())),
            Optional.of(sender()));
    Optional<String> process = process(true);
    String ticket = job.newId();
    RunReply.IsCall reply = send(request, process, ticket);
    if (!isDecided) {
      answersSinceDecision.clear();
      decisions.add(
          new Decision(
              List.copyOf(seen),
              Optional.ofNullable(calls.get(task)),
              Optional.of(reply.call()).filter(_ -> reply.recalled())));
    }
    calls.putIfAbsent(task, reply.call());
    JobDelivery delivery = reply.delivery().orElseThrow();
    JobRequest collection =
        request.collecting(
            new JobRequest.Collection(reply.call(), delivery.confirmSince().orElseThrow()));
    job.whenSettled(
        reply.call(),
        _ -> {
          if (job.now().isBefore(heldUntil)) {
            RunReply.IsCall result = send(collection, process, ticket);
            SimulatedAnswer answer =
                SimulatedAnswer.of(
                    result, delivery.notice().or(result.delivery().orElseThrow()::notice));
            answersSinceDecision.add(answer);
            results.put(task, answer.inTranscript());
          }
        });
    return this;
  }

  /** Makes the latest tool request the deciding one. Otherwise it is the last of the history. */
  ScriptedHistory decides() {
    isDecided = true;
    return this;
  }

  Decision decision() {
    return decisions.getLast();
  }

  private RunReply.IsCall send(JobRequest request, Optional<String> process, String ticket) {
    seen.add(new Seen(job.now(), request, process));
    return job.submit(request, process, ticket).orElseThrow();
  }

  private Optional<String> process(boolean isTool) {
    return switch (identity) {
      case PROCESS_HEADER -> Optional.of(JobRequest.PROCESS + hasRestarted);
      case SESSION, SESSION_BEHIND_PROXY -> Optional.of("session:" + clients).filter(_ -> isTool);
      case SESSION_PER_CALL -> Optional.of("session:" + seen.size()).filter(_ -> isTool);
      case CONNECTION, PROXY, NONE -> Optional.empty();
    };
  }

  private JobRequest.Sender sender() {
    String connection =
        switch (identity) {
          case CONNECTION -> "of client " + clients;
          case PROXY, SESSION_BEHIND_PROXY -> "of the proxy";
          case PROCESS_HEADER, SESSION, SESSION_PER_CALL, NONE -> "of request " + seen.size();
        };
    return new JobRequest.Sender(Optional.of(connection), false, Optional.empty());
  }
}

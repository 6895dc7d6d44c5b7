package io.signalbox.http.llm.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.HexDigests;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.jobs.ModelRequestFingerprint;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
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
record ModelExchangeService(
    ModuleClients modules, RunStarter starter, JobService jobs, InstantSource clock) {
  static final String AGENT_PREFIX = "agent:";

  /** A response ID contains either its run ID or the number of its call in the job. */
  private static final Pattern RESPONSE_ID =
      Pattern.compile("(?:resp|msg|fc)_(([0-9a-f-]{36})|[0-9a-f]{16}-([1-9]\\d{0,8}))(?:_\\d+)?");

  /** This is longer than the cluster needs to recover from the loss of a node. */
  private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(45);

  private static final Duration SHORT_WAIT = Duration.ofSeconds(4);

  /** A completed exchange. Its messages do not include its instructions. */
  record PastExchange(String exchangeId, List<JsonNode> messages, JsonNode reply) {}

  static String permission(String model) {
    return model.startsWith(AGENT_PREFIX) ? model + ":message" : ChatFormat.permission(model);
  }

  /**
   * Starts a call. {@code hasInstructions} is true if the first message holds instructions for this
   * request only.
   */
  ModelExchange start(ApiCall call, ObjectNode request, boolean hasInstructions) {
    String model = request.path("model").asText();
    if (!call.caller().rights().allowsInAnyNamespace(permission(model))) {
      throw ChatFormat.routeRequiredMessage(model)
          .filter(_ -> !model.startsWith(AGENT_PREFIX))
          .map(detail -> ProblemException.notPermitted(permission(model), detail))
          .orElseGet(() -> ProblemException.notPermitted(permission(model)));
    }
    ObjectNode input =
        Json.object()
            .put("model", model)
            .put("owner", call.caller().id())
            .put("instructed", hasInstructions)
            .set("request", request);
    boolean isAgent = model.startsWith(AGENT_PREFIX);
    RunStarter.StartRequest startRequest =
        isAgent
            ? RunStarter.StartRequest.builtin("ask-agent", input.setAll(agentInput(model, request)))
            : RunStarter.StartRequest.builtin("ask-model", input);
    if (JobService.isJobRequest(call)) {
      ModelRequestFingerprint fingerprint = ModelRequestFingerprint.of(request, clock.instant());
      RunReply.IsCall accepted =
          jobs.submit(
              call,
              new JobRequest.Model(
                  model,
                  fingerprint.digest(),
                  isAgent ? startRequest.toChildWorkflowJson() : input,
                  fingerprint.recentCalls()),
              FAILOVER_TIMEOUT);
      return new ModelExchange(
          modules.runs(),
          JobService.runId(call),
          exchangeId(call, accepted.call()),
          model,
          accepted);
    }
    // Without streaming, wait briefly for the result, which saves a query to the run if the model
    // is fast.
    RunView started =
        Blocking.await(
            starter.startWithoutLimiter(
                call,
                startRequest,
                Optional.of(SHORT_WAIT).filter(_ -> !request.path("stream").asBoolean())));
    RunId run = new RunId(call.tenant(), started.id());
    Optional<Outcome> outcome =
        started
            .output()
            .map(
                it ->
                    new Outcome.Succeeded(
                        Blocking.await(modules.blobInliner().blobs().resolve(call.tenant(), it)),
                        Usage.NONE));
    return new ModelExchange(
        modules.runs(),
        run,
        run.id(),
        model,
        new RunReply.IsCall(0, false, "", outcome, Optional.empty()));
  }

  private static String exchangeId(ApiCall call, long number) {
    return HexDigests.sha256(JobService.runId(call).text()).substring(0, 16) + "-" + number;
  }

  /**
   * Builds an agent's input. The last message is its task, and the earlier messages are its data.
   */
  private static ObjectNode agentInput(String model, JsonNode request) {
    List<JsonNode> messages = request.path("messages").valueStream().toList();
    if (messages.isEmpty() || !request.path("tools").isEmpty()) {
      throw OpenAiErrors.invalidParameter(
          "model", "names an agent, so the request must have messages and must not have tools");
    }
    ObjectNode data = Json.object();
    messages
        .subList(0, messages.size() - 1)
        .forEach(it -> data.withArrayProperty("conversation").add(it));
    return Json.object()
        .put("agent", model.substring(AGENT_PREFIX.length()))
        .put("message", ChatFormat.text(messages.getLast().path("content")))
        .put("session", "")
        .set("data", data);
  }

  /**
   * Loads one of the caller's own earlier exchanges. An exchange of a job is found only through
   * that job's endpoint.
   */
  PastExchange findPast(ApiCall call, String id) {
    ProblemException missing =
        OpenAiErrors.invalidParameter(
                "previous_response_id",
                "or an item ID does not refer to a response that you received from this endpoint")
            .withCode(ErrorCode.PREVIOUS_RESPONSE_NOT_FOUND);
    Matcher parts = RESPONSE_ID.matcher(id);
    if (!parts.matches()) {
      throw missing;
    }
    long number = parts.group(3) == null ? 0 : Long.parseLong(parts.group(3));
    if (number > 0
        && !(JobService.isJobRequest(call) && exchangeId(call, number).equals(parts.group(1)))) {
      throw missing;
    }
    RunId run = number == 0 ? new RunId(call.tenant(), parts.group(2)) : JobService.runId(call);
    try {
      JsonNode input =
          Blocking.await(
              (number == 0
                      ? modules.runs().get(run).thenApply(RunView::input)
                      : loadCallInput(run, number))
                  .thenCompose(it -> modules.blobInliner().blobs().resolve(call.tenant(), it)));
      if (!input.path("owner").asText().equals(call.caller().id()) || !input.has("instructed")) {
        throw missing;
      }
      RunReply.IsCall callState =
          modules
              .runs()
              .askCall(run, SHORT_WAIT, replyTo -> new RunCommand.Follow(number, 0, false, replyTo))
              .orElseThrow(
                  () ->
                      ProblemException.notReady(
                          "The earlier response is not available yet. Retry in a moment.",
                          SHORT_WAIT));
      if (!(callState.outcome().orElse(null) instanceof Outcome.Succeeded ok)) {
        throw missing;
      }
      // The instructions of the earlier request are its first message. They do not carry over.
      int instructionMessages = input.path("instructed").asBoolean() ? 1 : 0;
      return new PastExchange(
          parts.group(1),
          input.at("/request/messages").valueStream().skip(instructionMessages).toList(),
          ModelExchange.toChatCompletion(parts.group(1), input.path("model").asText(), ok.result())
              .at(ChatFormat.MESSAGE_POINTER));
    } catch (ProblemException e) {
      throw e.status() == 404 ? missing : e;
    }
  }

  /** Loads the input of a job's call, which is in the event that follows the call's first event. */
  private CompletionStage<JsonNode> loadCallInput(RunId run, long number) {
    return modules
        .views()
        .ask(
            ViewQuery.Reply.Events.class, replyTo -> new ViewQuery.History(run, number, 1, replyTo))
        .thenApply(
            page ->
                page.items().stream()
                    .map(it -> it.data().path("arguments"))
                    .map(it -> it.has("input") ? it.get("input") : it)
                    .findFirst()
                    .orElseGet(Json::object));
  }
}

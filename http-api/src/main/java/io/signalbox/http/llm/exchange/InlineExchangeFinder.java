package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.responses.ResponsesProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds earlier exchanges whose content is in a run's own journal: messages to agents, and model
 * calls from before threads existed. Methods block, so call them on a virtual thread.
 */
public record InlineExchangeFinder(ModuleClients modules) {
  /** A response ID contains either its run ID or the number of its call in the job. */
  private static final Pattern RESPONSE_ID =
      Pattern.compile("(?:resp|msg|fc)_(([0-9a-f-]{36})|[0-9a-f]{16}-([1-9]\\d{0,8}))(?:_\\d+)?");

  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  static String exchangeId(RunId run, long call) {
    return call == 0 ? run.id() : Sha256.hex(run.text()).substring(0, 16) + "-" + call;
  }

  /** Finds one of the caller's own exchanges. That of a job is found only through that job. */
  public Optional<EarlierExchange> find(ApiCall call, String id) {
    Matcher parts = RESPONSE_ID.matcher(id);
    if (!parts.matches()) {
      return Optional.empty();
    }
    long number = parts.group(3) == null ? 0 : Long.parseLong(parts.group(3));
    if (number > 0
        && !(JobService.isJobRequest(call)
            && exchangeId(JobService.runId(call), number).equals(parts.group(1)))) {
      return Optional.empty();
    }
    RunId run = number == 0 ? new RunId(call.tenant(), parts.group(2)) : JobService.runId(call);
    try {
      JsonNode input = loadInput(run, number);
      if (!input.path("owner").asText().equals(AgentExchanges.ownerOf(call))
          || !input.has("instructed")) {
        return Optional.empty();
      }
      String detail = "The earlier response is not available yet. Retry in a moment.";
      RunReply.IsCall state =
          modules
              .runs()
              .askCall(run, TIMEOUT, replyTo -> new RunCommand.Follow(number, 0, false, replyTo))
              .orElseThrow(() -> ProblemException.notReady(detail, TIMEOUT));
      return state.outcome().orElse(null) instanceof Outcome.Succeeded ok
          ? Optional.of(toResponsesFormat(parts.group(1), input, ok.result()))
          : Optional.empty();
    } catch (ProblemException e) {
      if (e.status() == 404) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static EarlierExchange toResponsesFormat(
      String exchangeId, JsonNode input, JsonNode result) {
    String model = input.path("model").asText();
    ResponseIdentity identity = new ResponseIdentity(exchangeId, model, Instant.EPOCH);
    ObjectNode chat = Json.object().put("model", model);
    // The instructions of the earlier request are its first message. They do not carry over.
    var messages = input.at("/request/messages").valueStream();
    chat.putArray("messages")
        .addAll(messages.skip(input.path("instructed").asBoolean() ? 1 : 0).toList());
    TranslationLosses losses = new TranslationLosses();
    Prompt prompt = ClientCodecs.of(ModelApi.CHAT).translate(chat, losses).prompt();
    List<Prompt.Turn> turns = new ArrayList<>(prompt.turns());
    if (!prompt.system().isEmpty()) {
      turns.addFirst(new Prompt.Turn(Prompt.Role.SYSTEM, List.copyOf(prompt.system())));
    }
    var history = new Prompt(List.of(), turns, Prompt.Tools.NONE, GenerationOptions.NONE);
    var target = new ProviderTarget(model, false, Optional.empty());
    ObjectNode request = new ResponsesProviderCodec().encodeRequest(history, target, losses);
    boolean isAgent = model.startsWith(AdmittedRequest.AGENT_PREFIX);
    JsonNode completion =
        isAgent ? AgentExchanges.completion(identity, result, Usage.NONE) : result;
    return new EarlierExchange(
        RawJson.of(request),
        ClientCodecs.of(ModelApi.RESPONSES)
            .translate(request, losses)
            .encodeReply(identity, ClientResponses.decode(ModelApi.CHAT, completion)));
  }

  private JsonNode loadInput(RunId run, long number) {
    return Blocking.await(
        (number == 0
                ? modules.runs().get(run).thenApply(RunView::input)
                : loadCallInput(run, number))
            .thenCompose(it -> modules.blobInliner().blobs().resolve(run.tenant(), it)));
  }

  /** Loads the input of a job's call, which is in the event that follows the call's first event. */
  private CompletionStage<JsonNode> loadCallInput(RunId run, long number) {
    return modules
        .views()
        .history(run, number, 1)
        .thenApply(page -> page.items().stream().findFirst())
        .thenApply(event -> event.map(it -> it.data().path("arguments")).orElseGet(Json::object))
        .thenApply(it -> it.has("input") ? it.get("input") : it);
  }
}

package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.action.ActionNews;
import io.signalbox.protocol.action.McpRequestLog;
import io.signalbox.protocol.action.McpRequestLog.Earlier;
import io.signalbox.protocol.action.McpRequestLog.Ending;
import io.signalbox.protocol.action.McpRequestLog.Requester;
import io.signalbox.protocol.mcp.McpRunIds;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Decides from the record of actions which run answers one MCP request, and notes there what the
 * response tells. A direct call that starts a run is checked by that run. Methods block.
 *
 * @param findRun returns a run with its content, if it exists and is the caller's
 * @param isReviewed whether the request calls a workflow whose every write waits for a person
 */
public record McpRequestDecider(
    ActionLog actions,
    McpRequestLog.Request request,
    Function<String, Optional<RunView>> findRun,
    BooleanSupplier isReviewed) {
  /** The entry of a result's metadata that names the earlier run from which it comes. */
  public static final String EARLIER_RESULT = "io.signalbox/earlierResult";

  private static final Duration FRESH = Duration.ofMinutes(15);
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_DISMISSALS = 200;
  private static final int MAX_ACTIONS = 200;
  private static final int MAX_EXCERPT_LENGTH = 2_000;

  /** How a request is answered. */
  public sealed interface Decision {
    /**
     * The request gets a run of its own.
     *
     * @param mayRepeat whether the reviewers of its workflow must compare it with an earlier
     *     request
     */
    record Start(boolean mayRepeat) implements Decision {}

    /** The client has come back for the result of this run, as it was asked to. */
    record Follow(RunView run) implements Decision {}

    /** The request may repeat another one, and gets this result. */
    record Refuse(JsonNode result) implements Decision {
      static Refuse of(String notice) {
        return new Refuse(McpResults.failureWithCode(notice, ErrorCode.ACTION_UNREPORTED.id()));
      }
    }
  }

  public Decision decide(Instant now) {
    boolean onlyEqual = false;
    for (int i = 0; i < MAX_DISMISSALS; i++) {
      Optional<Earlier> earlier = log().begin(request, onlyEqual);
      if (earlier.isEmpty()) {
        return new Decision.Start(onlyEqual && !callsAgent());
      }
      if (!earlier.get().equal() && isLeftToRun(earlier.get())) {
        onlyEqual = true;
        continue;
      }
      Optional<Decision> decision = answerWith(earlier.get(), now);
      if (decision.isPresent()) {
        return decision.get();
      }
      log().dismiss(new RunId(request.run().tenant(), earlier.orElseThrow().run()));
    }
    throw new McpRequestException(
        McpJsonRpc.INTERNAL_ERROR,
        "This call was not sent, because too many earlier ones had to be checked. Call again.");
  }

  /**
   * Returns whether the new run's writes are compared with those of a different request. An agent's
   * are compared one by one, once the earlier agent has requested its own.
   */
  private boolean isLeftToRun(Earlier earlier) {
    if (!callsAgent()) {
      return isReviewed.getAsBoolean();
    }
    return isAgentWithoutEffects(earlier.run())
        && findRun
            .apply(earlier.run())
            .filter(
                it -> it.status().ended() || McpApprovalElicitor.pendingApprovalId(it).isPresent())
            .isPresent();
  }

  /** Returns whether the request calls an agent, whose earlier run has written nothing so far. */
  boolean isAgentWithoutEffects(String run) {
    return callsAgent() && findEffects(run).isEmpty();
  }

  private boolean callsAgent() {
    return request.tool().startsWith(McpCatalog.AGENT_PREFIX);
  }

  /** Returns nothing if the earlier request has nothing to tell. */
  private Optional<Decision> answerWith(Earlier earlier, Instant now) {
    Optional<RunView> found = findRun.apply(earlier.run());
    boolean isOwnSession = McpRunIds.isSameSession(request.run().id(), earlier.run());
    if (earlier.requester() == Requester.INVITED
        && found.filter(it -> hasResult(it, now)).isPresent()) {
      log().offer(request.run(), earlier.run(), ActionNews.of(isOwnSession, true, true));
      return found.map(Decision.Follow::new);
    }
    boolean hasEnded = found.filter(it -> it.status().ended()).isPresent();
    boolean mayStart = earlier.at().plus(START_TIMEOUT).isAfter(now);
    if (!request.indirect()
        || (found.isEmpty() && !mayStart)
        || (hasEnded && earlier.requester() == Requester.POLLING)) {
      return Optional.empty();
    }
    List<Action> effects = findEffects(earlier.run());
    // An agent's writes are checked one by one, whereas a workflow's steps cannot take a notice.
    if (effects.isEmpty() && callsAgent() && (hasEnded || earlier.requester() != Requester.GONE)) {
      return Optional.empty();
    }
    // The writes of a cancelled run can still be answered.
    boolean hasOutcome =
        hasEnded
            && actions.withDetails(request.run().tenant(), effects).stream()
                .noneMatch(Action.Details::inFlight);
    log()
        .offer(
            request.run(), earlier.run(), ActionNews.of(isOwnSession, earlier.equal(), hasOutcome));
    String status = found.map(RunView::status).orElse(RunStatus.RUNNING).text();
    String reason =
        found
            .filter(_ -> isOwnSession)
            .map(it -> describe(it, effects))
            .orElse("an earlier request has made an equal call, which is %s.".formatted(status));
    String text =
        "This call was not sent, because %s%s Tell the user. Call the tool again only if they want a further, separate effect."
            .formatted(
                reason, hasEnded && !hasOutcome ? " One of its calls is still in progress." : "");
    return Optional.of(Decision.Refuse.of(text));
  }

  /** An old prompt or resource is read again, which does no harm. */
  private static boolean hasResult(RunView run, Instant now) {
    boolean isStale =
        McpTasks.toolName(run).isEmpty()
            && run.endedAt().filter(it -> it.plus(FRESH).isBefore(now)).isPresent();
    return run.status() != RunStatus.CANCELLED && !McpConsentElicitor.hasGivenUp(run) && !isStale;
  }

  private List<Action> findEffects(String run) {
    return actions
        .ofConversation(
            request.run().tenant(), ActionScope.ofMcpCaller(request.owner()), MAX_ACTIONS)
        .stream()
        .filter(it -> it.request().equals(run) && it.state().mayHaveTakenEffect())
        .toList();
  }

  private static String describe(RunView run, List<Action> effects) {
    String result = run.output().map(it -> " with the result " + excerpt(it)).orElse("");
    var calls = effects.stream().map(it -> it.tool() + " (" + it.stateText() + ")").toList();
    String called =
        (calls.isEmpty() ? "" : " It has called " + String.join(", ", calls) + ".")
            + (run.edits().isEmpty()
                ? ""
                : " An approver changed the arguments of one of its steps.");
    return "you have not seen the outcome of your earlier call of this tool with the input %s. Its run %s is %s%s.%s"
        .formatted(excerpt(run.input()), run.id(), run.status().text(), result, called);
  }

  private static String excerpt(JsonNode value) {
    return Ascii.truncate(value.toString(), MAX_EXCERPT_LENGTH, "…");
  }

  /** Notes that the request is answered with the present state of this run. */
  public void onResponse(RunView run) {
    if (!run.status().ended()) {
      log().invite(request, run.id());
    } else if (run.status() == RunStatus.CANCELLED) {
      log().end(request.run(), Ending.ABANDONED);
    }
  }

  /** Notes that the request gets an error, such as a timeout, in place of its run's outcome. */
  public void onFailure() {
    log().end(request.run(), Ending.ABANDONED);
    if (request.indirect() && findRun.apply(request.run().id()).isEmpty()) {
      log().dismiss(request.run());
    }
  }

  /** Returns what becomes of a response that is about to be written. */
  public static Ending endingOf(boolean isCancelled, boolean hasClosed) {
    return isCancelled ? Ending.ABANDONED : hasClosed ? Ending.DISCONNECTED : Ending.RECEIVED;
  }

  /**
   * Says that a response comes from an earlier run, so that a new call is not lost unnoticed. A
   * success becomes an error if the client may want to restore what a later call has changed.
   */
  public JsonNode label(JsonNode response, RunView run) {
    JsonNode copy = response.deepCopy();
    if (!(copy.path("result") instanceof ObjectNode result)
        || run.endedAt().isEmpty()
        || run.id().equals(request.run().id())) {
      return copy;
    }
    ObjectNode meta = result.get("_meta") instanceof ObjectNode it ? it : result.putObject("_meta");
    meta.put(EARLIER_RESULT, run.id());
    if (McpTasks.toolName(run).isEmpty()) {
      return copy;
    }
    Instant endedAt = run.endedAt().get();
    ArrayNode content =
        result.get("content") instanceof ArrayNode it ? it : result.putArray("content");
    boolean isOwnSession = McpRunIds.isSameSession(request.run().id(), run.id());
    List<String> later =
        result.path("isError").asBoolean()
            ? List.of()
            : log().findLaterWrites(request, run, this::outlasted);
    String note =
        "This is the result of your earlier call, which ended at %s.%s Nothing was sent now. Calling again makes a new call."
            .formatted(
                endedAt, later.isEmpty() ? "" : " A call with other arguments has followed it.");
    content.addObject().put("type", "text").put("text", note);
    // A session knows of its own calls that still wait, and those have undone nothing.
    if (later.stream().anyMatch(it -> !isOwnSession || !awaitsApproval(it))) {
      result.put("isError", true);
      meta.put(McpResults.CODE, ErrorCode.ACTION_UNREPORTED.id());
      content
          .insertObject(0)
          .put("type", "text")
          .put(
              "text",
              "This call was not sent, because an equal call has already succeeded, with the result below. A later call of this tool may have changed its effect. Call the tool again only if the user wants that effect once more.");
    }
    return copy;
  }

  /** A run that waits for an approval has yet to write. */
  private boolean outlasted(String run, Instant time) {
    return findRun
        .apply(run)
        .filter(it -> McpApprovalElicitor.pendingApprovalId(it).isEmpty())
        .filter(it -> it.endedAt().map(time::isBefore).orElse(true))
        .isPresent();
  }

  private boolean awaitsApproval(String run) {
    return findRun.apply(run).flatMap(McpApprovalElicitor::pendingApprovalId).isPresent();
  }

  private McpRequestLog log() {
    return actions.mcpRequests();
  }
}

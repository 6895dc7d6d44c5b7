package io.signalbox.http.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.crew.progress.CrewProgressReader;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.BrowserAccess;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reduces a session's events to what the holder of a browser token may see. Every event is built
 * anew from the permitted values, so a field that is added later stays hidden. It is pure.
 */
public record EndUserView(BrowserAccess access) {
  private static final String FAILED = "The request could not be completed.";

  /** Returns the event as the end user sees it, or nothing. */
  public Stream<FeedEvent> apply(FeedEvent event) {
    String at = event.cursor();
    String key = ChatContext.turnId(event.key());
    return switch (event) {
      case FeedEvent.Message it ->
          Stream.of(
              new FeedEvent.Message(
                  at, key, Optional.empty(), it.messageId(), it.text(), it.files(), it.replaces()));
      case FeedEvent.Asking it ->
          it.purpose().equals("reply")
              ? Stream.of(new FeedEvent.Asking(at, key, it.purpose(), it.again()))
              : Stream.empty();
      case FeedEvent.Words it -> Stream.of(new FeedEvent.Words(at, key, it.text()));
      case FeedEvent.Progress it -> {
        var speakers =
            it.speakers().stream()
                .map(one -> new CrewProgressReader.Speaker(one.member(), Optional.empty()))
                .toList();
        yield Stream.of(new FeedEvent.Progress(at, key, speakers));
      }
      case FeedEvent.Thoughts _ -> Stream.empty();
      case FeedEvent.Discard _ -> Stream.of(new FeedEvent.Discard(at, key));
      case FeedEvent.ToolCalls it -> {
        List<FeedEvent.Call> calls = it.calls().stream().filter(call -> !call.builtIn()).toList();
        yield calls.isEmpty() ? Stream.empty() : Stream.of(new FeedEvent.ToolCalls(at, key, calls));
      }
      case FeedEvent.Waiting it -> Stream.of(waiting(it));
      case FeedEvent.WaitEnded it ->
          Stream.of(new FeedEvent.WaitEnded(at, key, it.callId(), it.waitId(), it.withdrawn()));
      case FeedEvent.ToolResult it when it.builtIn() -> Stream.empty();
      case FeedEvent.ToolResult it -> {
        Outcome shown = result(it.tool(), it.client(), it.outcome());
        yield Stream.of(
            new FeedEvent.ToolResult(at, key, it.callId(), it.tool(), false, it.client(), shown));
      }
      case FeedEvent.Action it -> {
        Outcome shown = result(it.tool(), false, it.outcome());
        yield Stream.of(
            new FeedEvent.Action(
                at, key, it.actionId(), it.tool(), it.arguments(), it.own(), shown));
      }
      case FeedEvent.Reply it when it.outcome() instanceof Outcome.Succeeded ok ->
          Stream.of(
              new FeedEvent.Reply(at, key, new Outcome.Succeeded(reply(ok.result()), Usage.NONE)));
      case FeedEvent.Reply it -> Stream.of(new FeedEvent.Reply(at, key, failure(it.outcome())));
      case FeedEvent.Undelivered _ -> Stream.of(new FeedEvent.Undelivered(at, key, FAILED));
      case FeedEvent.Abandoned _ -> Stream.of(new FeedEvent.Abandoned(at, key));
      case FeedEvent.Continued it ->
          Stream.of(
              new FeedEvent.Continued(at, key, it.copied().stream().flatMap(this::apply).toList()));
      case FeedEvent.Erased _ -> Stream.of(new FeedEvent.Erased(at));
    };
  }

  private static FeedEvent waiting(FeedEvent.Waiting it) {
    boolean isShown = it.kind().isForSender() || InternalTools.find(it.tool()).isEmpty();
    return new FeedEvent.Waiting(
        it.cursor(),
        ChatContext.turnId(it.key()),
        it.callId(),
        it.waitId(),
        isShown ? it.tool() : "",
        it.kind(),
        Optional.empty(),
        it.arguments().filter(_ -> isShown),
        it.sent(),
        it.steered().map(EndUserView::withoutPassages));
  }

  /** A passage quotes the result of a tool, which the end user may not be allowed to read. */
  private static JsonNode withoutPassages(JsonNode steered) {
    JsonNode copy = steered.deepCopy();
    copy.findParents("passage").forEach(it -> ((ObjectNode) it).remove("passage"));
    return copy;
  }

  private Outcome result(String tool, boolean isClient, Outcome outcome) {
    return outcome instanceof Outcome.Succeeded ok
        ? new Outcome.Succeeded(
            isClient || access.showsResultsOf(tool) ? ok.result() : NullNode.getInstance(),
            Usage.NONE)
        : failure(outcome);
  }

  /** Returns the permitted fields of an agent's reply. */
  public static JsonNode reply(JsonNode result) {
    ObjectNode fields = result instanceof ObjectNode it ? it : Json.object();
    return Json.object()
        .<ObjectNode>setAll(fields)
        .retain("message", "data", "withdrawn", AgentReplyText.EARLIER, Attachment.FIELD);
  }

  private static Outcome failure(Outcome outcome) {
    if (outcome instanceof Outcome.Unknown) {
      return new Outcome.Unknown("It is not known whether the request was carried out.");
    }
    Notice notice =
        Notice.of(outcome instanceof Outcome.Failed it ? it.errorCode() : ErrorCode.RUNTIME_ERROR);
    return new Outcome.Failed("runtime", notice.status(), notice.text(), Optional.empty())
        .withCode(notice.code());
  }

  /** Returns a failure of a message's run as the end user sees it. */
  public static ProblemException problem(ProblemException cause) {
    Notice notice = Notice.of(ErrorCode.parse(cause.errorCodeId()).orElse(ErrorCode.RUNTIME_ERROR));
    return ProblemException.of(notice.status(), "message-failed", notice.text())
        .withCode(notice.code());
  }

  /** The fixed text that replaces an error's own. */
  private record Notice(int status, ErrorCode code, String text) {
    static Notice of(ErrorCode code) {
      return switch (code) {
        case INTERRUPTED -> new Notice(409, code, "The answer was stopped.");
        case CALL_DECLINED -> new Notice(403, code, "You declined the request.");
        case CALL_WITHDRAWN -> new Notice(409, code, "The request was withdrawn.");
        case RUN_CANCELLED -> new Notice(409, code, "The request was cancelled.");
        case SESSION_BUSY -> new Notice(409, code, "The agent is still answering another message.");
        case CONTENT_ERASED -> new Notice(409, code, "This conversation was erased.");
        case APPROVAL_PENDING -> new Notice(409, code, "The message is waiting for a review.");
        case ACTION_UNREPORTED ->
            new Notice(409, code, "This was not sent, because it may repeat an earlier request.");
        case UPGRADE_NOT_FINALIZED ->
            new Notice(409, code, "This is not possible yet. Send a new message.");
        case APPROVAL_DENIED -> new Notice(403, code, "The request was declined.");
        case GUARDRAIL_BLOCKED, POLICY_DENIED, NOT_ALLOWED, PERMISSION_DENIED, MODEL_REFUSED ->
            new Notice(403, ErrorCode.NOT_ALLOWED, "This chat cannot help with that request.");
        case BUDGET_EXCEEDED, RATE_LIMIT_EXCEEDED, RATE_LIMITED, FROZEN, UNAVAILABLE ->
            new Notice(503, ErrorCode.UNAVAILABLE, "The agent is unavailable. Try again later.");
        default -> new Notice(502, ErrorCode.RUNTIME_ERROR, FAILED);
      };
    }
  }
}

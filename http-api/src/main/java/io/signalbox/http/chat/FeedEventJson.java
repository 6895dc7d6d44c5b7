package io.signalbox.http.chat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.rest.support.FeedFollower;
import io.signalbox.protocol.Json;
import java.util.function.Predicate;

/** Writes the events of a session's feed as the REST API shows them. All methods are pure. */
public final class FeedEventJson {
  private FeedEventJson() {}

  /** Converts a page whose credentials are already masked for its reader. */
  public static FeedFollower.PollResult of(FeedPage page) {
    Predicate<FeedEvent> isShown = it -> !(it instanceof FeedEvent.Action action && action.own());
    var events = page.events().stream().filter(isShown).map(FeedEventJson::of);
    return new FeedFollower.PollResult(events.toList(), page.cursor(), false);
  }

  private static FeedFollower.Event of(FeedEvent event) {
    ObjectNode data = Json.object().put("key", event.key());
    String type = addFields(event, data);
    return new FeedFollower.Event(
        event.cursor(), type, data.put("type", type).put("id", event.cursor()), true);
  }

  /** Returns the event's type. */
  private static String addFields(FeedEvent event, ObjectNode data) {
    return switch (event) {
      case FeedEvent.Message it -> {
        it.run().ifPresent(run -> data.put("run", run));
        it.messageId().ifPresent(id -> data.put("messageId", id));
        data.put("text", it.text());
        it.replaces().forEach(turn -> data.withArrayProperty("replaces").add(turn));
        yield "message";
      }
      case FeedEvent.Asking it -> {
        data.put("purpose", it.purpose()).put("again", it.again());
        yield "asking";
      }
      case FeedEvent.Words it -> {
        data.put("text", it.text());
        yield "words";
      }
      case FeedEvent.Thoughts it -> {
        data.put("text", it.text());
        yield "thoughts";
      }
      case FeedEvent.ToolCalls it -> {
        for (FeedEvent.Call call : it.calls()) {
          ObjectNode item = data.withArrayProperty("calls").addObject();
          item.put("id", call.id()).put("tool", call.tool()).set("arguments", call.arguments());
        }
        yield "toolCalls";
      }
      case FeedEvent.Waiting it -> {
        data.put("callId", it.callId()).put("waitId", it.waitId()).put("tool", it.tool());
        data.put("sent", it.sent()).set("for", Json.tree(it.kind()));
        it.approvalId().ifPresent(id -> data.put("approvalId", id));
        it.arguments().ifPresent(arguments -> data.set("arguments", arguments));
        it.steered().ifPresent(values -> data.set("steered", values));
        yield "waiting";
      }
      case FeedEvent.WaitEnded it -> {
        data.put("callId", it.callId()).put("waitId", it.waitId()).put("withdrawn", it.withdrawn());
        yield "waitEnded";
      }
      case FeedEvent.ToolResult it -> {
        data.put("callId", it.callId()).setAll((ObjectNode) Json.tree(it.outcome()));
        yield "toolResult";
      }
      case FeedEvent.Action it -> {
        data.put("actionId", it.actionId()).put("tool", it.tool()).set("arguments", it.arguments());
        data.setAll((ObjectNode) Json.tree(it.outcome()));
        yield "action";
      }
      case FeedEvent.Reply it -> {
        data.setAll((ObjectNode) Json.tree(it.outcome()));
        yield "reply";
      }
      case FeedEvent.Undelivered it -> {
        data.put("why", it.why());
        yield "undelivered";
      }
      case FeedEvent.Progress it -> {
        data.set("speakers", Json.tree(it.speakers()));
        yield "progress";
      }
      case FeedEvent.Discard _ -> "discard";
      case FeedEvent.Abandoned _ -> "abandoned";
      case FeedEvent.Continued _ -> "continued";
      case FeedEvent.Erased _ -> "erased";
    };
  }
}

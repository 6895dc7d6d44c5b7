package io.signalbox.client;

import static io.signalbox.client.RetryingTransport.encode;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.client.SignalboxException.Problem;
import io.signalbox.client.SignalboxException.WorkFailedException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A conversation with a hosted agent or a crew. */
public final class SessionHandle {
  /** An accepted message. Its events have this key and follow this cursor. */
  public record Turn(String key, String cursor) {}

  /** An agent's answer. It has data if the agent has an output schema. */
  public record Reply(String message, @Nullable JsonNode data) {}

  /**
   * An event of a session, such as words, waiting or reply. After a crash, discard takes back the
   * words since the last asking.
   *
   * @param id the cursor after this event
   * @param key the key of its turn
   * @param text the next words, or an empty string
   * @param fields the whole event, whose other fields depend on the type
   */
  public record Event(String id, String type, String key, String text, JsonNode fields) {
    private static Event of(JsonNode fields) {
      Function<String, String> text = name -> fields.path(name).asText();
      return new Event(
          text.apply("id"), text.apply("type"), text.apply("key"), text.apply("text"), fields);
    }

    public boolean endsTurn() {
      return type.equals("reply") || type.equals("abandoned");
    }
  }

  private final RetryingTransport transport;
  private final String path;
  private final Map<String, String> endUser;

  SessionHandle(
      RetryingTransport transport, String target, String name, Map<String, String> endUser) {
    this.transport = transport;
    this.path = target + "/sessions/" + encode(name);
    this.endUser = endUser;
  }

  /** Returns as soon as the session has the message. */
  public Turn send(String text) {
    return send(text, Map.of());
  }

  /** Sends a message with further fields: messageId, data, attachments or clientTools. */
  public Turn send(String text, Map<String, ?> fields) {
    Map<String, Object> body = new HashMap<>(fields);
    body.put("content", text);
    body.putIfAbsent("messageId", UUID.randomUUID().toString());
    return post("/messages?async=true", body, Turn.class);
  }

  /** Streams the events of all turns after an event's ID, or "0", until you close the stream. */
  public Stream<Event> events(String cursor) {
    String user = endUser.get("onBehalfOf");
    String feed = path + "/events?view=chat" + (user == null ? "" : "&onBehalfOf=" + encode(user));
    return new ResumingEventReader(transport, feed, cursor, it -> false)
        .stream(JsonNode.class).map(Event::of);
  }

  /** Passes a turn's events to the listener, and returns its reply. An approval delays that. */
  public Reply follow(Turn turn, Consumer<Event> listener) {
    try (Stream<Event> events = events(turn.cursor())) {
      Stream<Event> own = events.filter(it -> it.key().equals(turn.key())).peek(listener);
      JsonNode end = own.filter(Event::endsTurn).findFirst().orElseThrow().fields();
      if (!end.path("outcome").asText().equals("succeeded")) {
        String detail = end.path("detail").asText("The turn was abandoned.");
        throw new WorkFailedException(
            new Problem(end.path("status").asInt(409), end.path("code").textValue(), detail));
      }
      return ClientJson.convert(end.path("result"), Reply.class);
    }
  }

  /** Sends a message and waits for its reply. */
  public Reply ask(String text) {
    return follow(send(text), event -> {});
  }

  /** Answers a waiting event with confirmed, or with the result or error of a client tool. */
  public void answer(String waitId, Map<String, ?> answer) {
    post("/waits/" + encode(waitId) + "/answer", answer, JsonNode.class);
  }

  /** Withdraws a call that waits. */
  public void withdraw(String waitId) {
    post("/waits/" + encode(waitId) + "/withdraw", Map.of(), JsonNode.class);
  }

  /** Stops the turn that is working. */
  public void interrupt() {
    post("/interrupt", Map.of(), JsonNode.class);
  }

  private <T> T post(String action, Map<String, ?> fields, Class<T> type) {
    Map<String, Object> body = new HashMap<>(fields);
    body.putAll(endUser);
    return transport.post(path + action, body, type);
  }
}

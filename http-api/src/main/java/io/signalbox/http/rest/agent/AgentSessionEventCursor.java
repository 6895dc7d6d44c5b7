package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.support.FeedFollower;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.text.credential.CredentialMasker;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Produces the events of an agent session after a cursor. The cursor holds the journal row, the
 * event within it, and how much of the model's current answer has been sent. Streamed text is not
 * journaled piece by piece, but no text is sent twice.
 */
final class AgentSessionEventCursor {
  private static final Pattern CURSOR_FORMAT = Pattern.compile("\\d{1,15}(-\\d{1,9}){4}");
  private static final Set<String> REPLY_TYPES = Set.of("thoughts", "words", "reply");

  private final List<FeedFollower.Event> events = new ArrayList<>();
  private final boolean isOwn;
  private long rows;
  private int eventIndex;
  private int thoughtsSent;
  private int textSent;
  private int checksum;

  AgentSessionEventCursor(String cursor) {
    this(cursor, false);
  }

  /** Only the session's owner gets the answers with their credentials. */
  AgentSessionEventCursor(String cursor, boolean isOwn) {
    this.isOwn = isOwn;
    if (cursor.equals("0")) {
      return;
    }
    if (!CURSOR_FORMAT.matcher(cursor).matches()) {
      throw ProblemException.invalid("The cursor must be the ID of an event of this session.")
          .withCode(ErrorCode.INVALID_CURSOR);
    }
    String[] parts = cursor.split("-", -1);
    rows = Long.parseLong(parts[0]);
    eventIndex = Integer.parseInt(parts[1]);
    thoughtsSent = Integer.parseInt(parts[2]);
    textSent = Integer.parseInt(parts[3]);
    checksum = Integer.parseInt(parts[4]);
  }

  long rows() {
    return rows;
  }

  FeedFollower.PollResult result() {
    return new FeedFollower.PollResult(events, cursor(), false);
  }

  void applyTurn(SessionEventBatch turn) {
    while (eventIndex < turn.facts().size()) {
      SessionEvent event = turn.facts().get(eventIndex);
      if (event instanceof SessionEvent.ModelReplied it) {
        switch (it.answer()) {
          case ModelAnswer.Text text ->
              applyAnswer(
                  text.metadata().path("thoughts").asText(),
                  text.content(),
                  CredentialMasker::mask);
          case ModelAnswer.ToolCalls text ->
              applyAnswer(
                  text.metadata().path("thoughts").asText(),
                  text.content(),
                  CredentialMasker::mask);
          case ModelAnswer.Failed _ -> applyPartialAnswer("", "");
        }
      }
      if (event instanceof SessionEvent.ModelAsked) {
        applyPartialAnswer("", "");
      }
      if (event instanceof SessionEvent.ModelReplied) {
        resetAnswer();
      }
      eventIndex++;
      emit(event);
    }
    rows++;
    eventIndex = 0;
  }

  /**
   * Applies the current answer so far. If it does not continue the text already sent, the model has
   * started over.
   */
  void applyPartialAnswer(String thought, String text) {
    applyAnswer(thought, text, CredentialMasker::maskUnfinished);
  }

  private void applyAnswer(String plainThought, String plainText, UnaryOperator<String> mask) {
    String thought = isOwn ? plainThought : mask.apply(plainThought);
    String text = isOwn ? plainText : mask.apply(plainText);
    if (thoughtsSent > thought.length()
        || textSent > text.length()
        || checksum != checksum(thought, text)) {
      resetAnswer();
      add("discard", Json.object());
    }
    if (thoughtsSent < thought.length()) {
      String delta = thought.substring(thoughtsSent);
      thoughtsSent = thought.length();
      checksum = checksum(thought, text);
      add("thoughts", Json.object().put("text", delta));
    }
    if (textSent < text.length()) {
      String delta = text.substring(textSent);
      textSent = text.length();
      checksum = checksum(thought, text);
      add("words", Json.object().put("text", delta));
    }
  }

  private int checksum(String thought, String text) {
    return (thought.substring(0, thoughtsSent) + text.substring(0, textSent)).hashCode()
        & 0xfffffff;
  }

  private void resetAnswer() {
    thoughtsSent = 0;
    textSent = 0;
    checksum = 0;
  }

  private void emit(SessionEvent event) {
    ObjectNode data = Json.object().put("key", event.key());
    switch (event) {
      case SessionEvent.MessageReceived it ->
          add("message", data.put("run", it.run().id()).put("text", it.message()));
      case SessionEvent.ModelAsked it ->
          add("asking", data.put("purpose", it.purpose().orElse("reply")).put("again", it.again()));
      case SessionEvent.ModelReplied it -> {
        if (it.answer() instanceof ModelAnswer.ToolCalls toolCalls) {
          add("toolCalls", data.set("calls", Json.tree(toolCalls.calls())));
        }
      }
      case SessionEvent.ToolSettled it ->
          add(
              "toolResult",
              data.put("callId", it.callId()).setAll((ObjectNode) Json.tree(it.outcome())));
      case SessionEvent.Replied it ->
          add("reply", data.setAll((ObjectNode) Json.tree(it.outcome())));
      case SessionEvent.Undelivered it -> add("undelivered", data.put("why", it.why()));
      case SessionEvent.Abandoned _ -> add("abandoned", data);
      case SessionEvent.Continued it -> {
        if (!it.more()) {
          add("continued", data.put("key", it.through()));
        }
      }
      case SessionEvent.Concluded _, SessionEvent.Steered _, SessionEvent.SessionErased _ -> {}
      case SessionEvent.WaitStarted _, SessionEvent.WaitEnded _, SessionEvent.Interrupted _ -> {}
    }
  }

  private void add(String type, ObjectNode data) {
    events.add(
        new FeedFollower.Event(
            cursor(),
            type,
            data.put("type", type).put("id", cursor()),
            isOwn && REPLY_TYPES.contains(type)));
  }

  private String cursor() {
    return rows + "-" + eventIndex + "-" + thoughtsSent + "-" + textSent + "-" + checksum;
  }
}

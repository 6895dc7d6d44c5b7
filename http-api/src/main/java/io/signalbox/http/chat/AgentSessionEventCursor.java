package io.signalbox.http.chat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.text.conversation.ReasoningMarkup;
import io.signalbox.text.credential.CredentialMasker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Produces the events of an agent session after a cursor. The cursor holds the journal row, the
 * event within it, and how much of the model's current answer has been sent. Streamed text is not
 * journaled piece by piece, but no text is sent twice.
 */
final class AgentSessionEventCursor {
  private static final Pattern CURSOR_FORMAT = Pattern.compile("\\d{1,15}(-\\d{1,9}){4}");
  private static final Outcome HELD_REPLY =
      new Outcome.Failed(
              "authorization", 409, "A guardrail holds the reply for review.", Optional.empty())
          .withCode(ErrorCode.APPROVAL_PENDING);

  private final List<FeedEvent> events = new ArrayList<>();
  private final EarlierEvents earlier;
  private final boolean isOwn;
  private final boolean isChat;
  private long rows;
  private int eventIndex;
  private int thoughtsSent;
  private int textSent;
  private int checksum;

  /**
   * Creates a cursor.
   *
   * @param isOwn whether the reader owns the session, and so gets answers with their credentials
   * @param isChat whether the words are exactly what the agent says, instead of all model output
   * @param readAfter reads the journal after a number of rows, for the context of an event
   */
  AgentSessionEventCursor(
      String cursor,
      boolean isOwn,
      boolean isChat,
      LongFunction<List<SessionEventBatch>> readAfter) {
    this.isOwn = isOwn;
    this.isChat = isChat;
    if (!cursor.equals("0")) {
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
    earlier = new EarlierEvents(readAfter, rows);
  }

  /** Returns the cursor after a number of rows. */
  static String after(long rows) {
    return rows + "-0-0-0-0";
  }

  long rows() {
    return rows;
  }

  String cursor() {
    return rows + "-" + eventIndex + "-" + thoughtsSent + "-" + textSent + "-" + checksum;
  }

  /** Returns the events that were produced since the last call. */
  FeedPage take() {
    FeedPage page = new FeedPage(events, cursor());
    events.clear();
    return page;
  }

  void applyRow(SessionEventBatch row) {
    List<SessionEvent> facts = row.facts();
    facts.stream().limit(eventIndex).forEach(earlier::add);
    while (eventIndex < facts.size()) {
      SessionEvent event = facts.get(eventIndex);
      if (event instanceof SessionEvent.ModelReplied it) {
        applyModelAnswer(it, facts.subList(eventIndex + 1, facts.size()));
      } else if (event instanceof SessionEvent.ModelAsked) {
        applyPartialAnswer("", "");
      } else if (event instanceof SessionEvent.Replied it) {
        endTurn(it.key(), isChat ? earlier.turn(it.key()).wordsOf(it.outcome()) : "");
      } else if (event instanceof SessionEvent.Abandoned) {
        endTurn(event.key(), "");
      }
      if (event instanceof SessionEvent.WaitSettled
          || event instanceof SessionEvent.Replied
          || event instanceof SessionEvent.Abandoned) {
        events.addAll(
            earlier.turn(event.key()).lateResults(event, cursor(), AgentSessionEventCursor::mask));
      }
      eventIndex++;
      earlier.add(event);
      toFeedEvent(event).ifPresent(events::add);
    }
    rows++;
    eventIndex = 0;
    earlier.trim(rows);
  }

  /**
   * Applies the current answer so far. If it does not continue the text already sent, the model has
   * started over.
   */
  void applyPartialAnswer(String thought, String text) {
    if (thought.isEmpty() && text.isEmpty() && !hasSentAny()) {
      return;
    }
    Predicate<SessionEvent.ModelAsked> speaksLive =
        it -> earlier.turn(it.key()).speaksLive(it.call());
    boolean isShown = !isChat || earlier.lastModelCall().filter(speaksLive).isPresent();
    String words = isChat ? ReasoningMarkup.beforeTags(text) : text;
    String reasoning = isShown ? thought : "";
    applyAnswer(askingKey(), reasoning, isShown ? words : "", CredentialMasker::maskUnfinished);
  }

  private void applyModelAnswer(SessionEvent.ModelReplied event, List<SessionEvent> following) {
    String thought = "";
    String text = "";
    if (!isChat || earlier.turn(event.key()).isForReply(event.call())) {
      switch (event.answer()) {
        case ModelAnswer.Text it -> {
          thought = it.metadata().path("thoughts").asText();
          text =
              isChat
                  ? earlier.turn(event.key()).wordsOf(event.call(), it, following)
                  : it.content();
        }
        case ModelAnswer.ToolCalls it -> {
          thought = it.metadata().path("thoughts").asText();
          String words = isChat ? ReasoningMarkup.withoutBlocks(it.content()) : it.content();
          text = words.strip().equals(it.content().strip()) ? it.content() : words;
        }
        case ModelAnswer.Failed _ -> {}
      }
    }
    applyAnswer(event.key(), thought, text, CredentialMasker::mask);
    resetAnswer();
  }

  /** Sends a turn's last words, or takes back those of a model call that the turn has cancelled. */
  private void endTurn(String key, String words) {
    if (!words.isEmpty() || (hasSentAny() && askingKey().equals(key))) {
      applyAnswer(key, "", words, CredentialMasker::mask);
      resetAnswer();
    }
  }

  private void applyAnswer(
      String key, String plainThought, String plainText, UnaryOperator<String> mask) {
    String thought = isOwn ? plainThought : mask.apply(plainThought);
    String text = isOwn ? plainText : mask.apply(plainText);
    if (thoughtsSent > thought.length()
        || textSent > text.length()
        || checksum != checksum(thought, text)) {
      resetAnswer();
      events.add(new FeedEvent.Discard(cursor(), askingKey()));
    }
    if (thoughtsSent < thought.length()) {
      String delta = thought.substring(thoughtsSent);
      thoughtsSent = thought.length();
      checksum = checksum(thought, text);
      events.add(new FeedEvent.Thoughts(cursor(), key, delta));
    }
    if (textSent < text.length()) {
      String delta = text.substring(textSent);
      textSent = text.length();
      checksum = checksum(thought, text);
      events.add(new FeedEvent.Words(cursor(), key, delta));
    }
  }

  /** Returns the turn that last called its model or went on after a wait. */
  FeedTurn latestTurn() {
    return earlier.turn(earlier.lastActiveKey());
  }

  private String askingKey() {
    return earlier.lastModelCall().map(SessionEvent::key).orElse("");
  }

  private boolean hasSentAny() {
    return thoughtsSent + textSent > 0;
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

  private Optional<FeedEvent> toFeedEvent(SessionEvent event) {
    String at = cursor();
    String key = event.key();
    return switch (event) {
      case SessionEvent.MessageReceived it -> Optional.of(message(at, it));
      case SessionEvent.ModelAsked it ->
          Optional.of(new FeedEvent.Asking(at, key, it.purpose().orElse("reply"), it.again()));
      case SessionEvent.ModelReplied it ->
          it.answer() instanceof ModelAnswer.ToolCalls requested
                  && (!isChat || earlier.turn(key).isForReply(it.call()))
              ? Optional.of(toolCalls(at, key, requested))
              : Optional.empty();
      case SessionEvent.WaitStarted it -> Optional.of(waiting(at, it.held()));
      case SessionEvent.WaitEnded it ->
          Optional.of(new FeedEvent.WaitEnded(at, key, it.callId(), it.waitId(), it.withdrawn()));
      case SessionEvent.WaitSettled it when it.action().isPresent() -> {
        SessionEvent.ActionCall call = it.action().get();
        JsonNode arguments = CredentialMasker.mask(call.arguments());
        yield Optional.of(
            new FeedEvent.Action(
                at, key, it.waitId(), call.tool(), arguments, call.own(), mask(it.outcome())));
      }
      case SessionEvent.WaitSettled it ->
          earlier.turn(key).findWait(it.waitId()).map(held -> waitResult(at, held, it));
      case SessionEvent.ToolSettled it -> {
        FeedTurn turn = earlier.turn(key);
        String tool = turn.toolOf(it.callId());
        Outcome shown = mask(it.outcome());
        yield Optional.of(
            new FeedEvent.ToolResult(
                at, key, it.callId(), tool, turn.isBuiltIn(tool), turn.isClient(tool), shown));
      }
      case SessionEvent.Replied it -> {
        boolean isHeld =
            isChat
                && it.outcome() instanceof Outcome.Succeeded ok
                && FeedTurn.isWithheld(ok.result());
        Outcome shown =
            isHeld ? HELD_REPLY : isOwn ? it.reportedOutcome() : mask(it.reportedOutcome());
        yield Optional.of(new FeedEvent.Reply(at, key, shown));
      }
      case SessionEvent.Undelivered it ->
          Optional.of(new FeedEvent.Undelivered(at, key, CredentialMasker.mask(it.why())));
      case SessionEvent.Abandoned _ -> Optional.of(new FeedEvent.Abandoned(at, key));
      case SessionEvent.Continued it when it.more() -> Optional.empty();
      case SessionEvent.Continued it -> {
        List<FeedEvent> copied =
            isOwn ? CopiedTranscript.toEvents(at, it.past().path("transcript")) : List.of();
        yield Optional.of(new FeedEvent.Continued(at, it.through(), copied));
      }
      case SessionEvent.SessionErased _ -> Optional.of(new FeedEvent.Erased(at));
      case SessionEvent.Concluded _, SessionEvent.Steered _, SessionEvent.Interrupted _ ->
          Optional.empty();
    };
  }

  private FeedEvent waitResult(String at, SessionWait held, SessionEvent.WaitSettled settled) {
    boolean isClient = held.kind() == SessionWait.Kind.CLIENT;
    return new FeedEvent.ToolResult(
        at, settled.key(), settled.waitId(), held.tool(), false, isClient, mask(settled.outcome()));
  }

  private static FeedEvent message(String at, SessionEvent.MessageReceived it) {
    var messageId = it.brief().flatMap(MessageContext::chat).flatMap(ChatContext::messageId);
    var files =
        it.brief().flatMap(MessageContext::attachments).map(Attachment::listOf).orElse(List.of());
    String text = CredentialMasker.mask(it.message());
    return new FeedEvent.Message(
        at, it.key(), Optional.of(it.run().id()), messageId, text, files, it.replacedTurns());
  }

  private FeedEvent toolCalls(String at, String key, ModelAnswer.ToolCalls requested) {
    return new FeedEvent.ToolCalls(
        at, key, requested.calls().stream().map(earlier.turn(key)::toFeedCall).toList());
  }

  private static Outcome mask(Outcome outcome) {
    JsonNode plain = Json.tree(outcome);
    JsonNode masked = CredentialMasker.mask(plain);
    return masked.equals(plain) ? outcome : Json.fromTree(masked, Outcome.class);
  }

  /** The owner's client runs or confirms the call with the arguments, so it gets them unmasked. */
  private FeedEvent.Waiting waiting(String at, SessionWait it) {
    boolean showsCredentials = isOwn && it.kind().isForSender();
    return new FeedEvent.Waiting(
        at,
        it.key(),
        it.callId(),
        it.waitId(),
        it.tool(),
        it.kind(),
        it.approvalId(),
        showsCredentials ? it.arguments() : it.arguments().map(CredentialMasker::mask),
        it.sent(),
        it.steered());
  }

  /** Turns the transcript from which a forked session starts into the events of ended turns. */
  private static final class CopiedTranscript {
    static List<FeedEvent> toEvents(String cursor, JsonNode transcript) {
      Map<String, List<JsonNode>> turns = new LinkedHashMap<>();
      for (JsonNode it : transcript) {
        turns.computeIfAbsent(it.at("/metadata/key").asText(), _ -> new ArrayList<>()).add(it);
      }
      List<FeedEvent> events = new ArrayList<>();
      for (var turn : turns.entrySet()) {
        String key = turn.getKey();
        List<JsonNode> entries = turn.getValue();
        if (entries.getFirst().path("role").asText().equals("user")) {
          String message = CredentialMasker.mask(entries.getFirst().path("content").asText());
          String words = AgentReplyText.join(words(entries).stream());
          events.add(
              new FeedEvent.Message(
                  cursor, key, Optional.empty(), Optional.empty(), message, List.of(), List.of()));
          events.add(new FeedEvent.Words(cursor, key, words));
          Outcome reply = new Outcome.Succeeded(Json.object().put("message", words), Usage.NONE);
          events.add(new FeedEvent.Reply(cursor, key, reply));
        }
      }
      return events;
    }

    /**
     * A text that a tool call does not follow is either the turn's last entry or was not accepted.
     */
    private static List<String> words(List<JsonNode> entries) {
      List<String> words = new ArrayList<>();
      for (int i = 1; i < entries.size(); i++) {
        JsonNode entry = entries.get(i);
        JsonNode metadata = entry.path("metadata");
        if (entry.path("role").asText().equals("agent")
            && !entry.hasNonNull("tool")
            && !metadata.has("purpose")
            && !metadata.has("failed")
            && !HeldResults.isHeldReply(metadata)
            && (i == entries.size() - 1 || entries.get(i + 1).hasNonNull("tool"))) {
          // A text that was cut off or truncated can end inside a block of reasoning.
          String spoken = ReasoningMarkup.withoutBlocks(entry.path("content").asText()) + "\n";
          words.add(ReasoningMarkup.beforeTags(spoken).strip());
        }
      }
      return words;
    }
  }

  /**
   * The journal's events before a cursor. It reads backwards only as far as a question requires, so
   * a cursor needs to carry nothing but its position. Not thread-safe.
   */
  private static final class EarlierEvents {
    private static final int FIRST_STEP = 16;

    /** One read of the journal returns this many rows. */
    private static final int MAX_STEP = 200;

    private static final int MAX_KEPT_EVENTS = 500;

    private final LongFunction<List<SessionEventBatch>> readAfter;
    private final List<SessionEvent> events = new ArrayList<>();
    private long unreadRows;

    EarlierEvents(LongFunction<List<SessionEventBatch>> readAfter, long rows) {
      this.readAfter = readAfter;
      this.unreadRows = rows;
    }

    void add(SessionEvent event) {
      events.add(event);
    }

    /** Limits the memory of a long stream. {@code rows} is the number of rows that have passed. */
    void trim(long rows) {
      if (events.size() > MAX_KEPT_EVENTS) {
        events.clear();
        unreadRows = rows;
      }
    }

    /** Returns the start of the latest model call. A session makes one call at a time. */
    Optional<SessionEvent.ModelAsked> lastModelCall() {
      return since(SessionEvent.ModelAsked.class::isInstance).stream()
          .findFirst()
          .map(SessionEvent.ModelAsked.class::cast);
    }

    String lastActiveKey() {
      Predicate<SessionEvent> resumes =
          it -> it instanceof SessionEvent.ModelAsked || it instanceof SessionEvent.WaitEnded;
      return since(resumes).stream().findFirst().map(SessionEvent::key).orElse("");
    }

    FeedTurn turn(String key) {
      var recent = since(it -> it instanceof SessionEvent.MessageReceived && it.key().equals(key));
      return new FeedTurn(recent.stream().filter(it -> it.key().equals(key)).toList());
    }

    private List<SessionEvent> since(Predicate<SessionEvent> isStart) {
      for (int step = FIRST_STEP; ; step = Math.min(4 * step, MAX_STEP)) {
        for (int i = events.size() - 1; i >= 0; i--) {
          if (isStart.test(events.get(i))) {
            return events.subList(i, events.size());
          }
        }
        if (unreadRows == 0) {
          return List.of();
        }
        long from = Math.max(0, unreadRows - step);
        List<SessionEventBatch> rows = readAfter.apply(from);
        events.addAll(
            0, rows.stream().limit(unreadRows - from).flatMap(it -> it.facts().stream()).toList());
        unreadRows = rows.isEmpty() ? 0 : from;
      }
    }
  }
}

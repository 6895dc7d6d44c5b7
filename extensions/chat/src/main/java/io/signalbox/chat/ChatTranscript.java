package io.signalbox.chat;

import io.signalbox.http.chat.FeedEvent;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.SessionWait.Kind;
import io.signalbox.protocol.run.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A session's events as the messages that a page shows. IDs follow from the turn's key and the
 * position within the turn, so every reader gets the same ones. It is not thread-safe.
 */
final class ChatTranscript {
  /** A client sends its whole history with every request, which must stay below the body limit. */
  private static final int MAX_FILE_BYTES = 8 << 20;

  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Turn> turns = new LinkedHashMap<>();
  private final Map<String, ChatStep.Wait> waits = new LinkedHashMap<>();

  private final Set<String> messageIds = new HashSet<>();
  private final UnaryOperator<String> turnId;

  /** The function returns the ID of the turn with a key. */
  ChatTranscript(UnaryOperator<String> turnId) {
    this.turnId = turnId;
  }

  /** A message of the conversation. */
  sealed interface Entry {
    String id();

    String turn();
  }

  /** A message of the user. */
  record Question(String id, String turn, String text, List<Attachment> files) implements Entry {
    private Question withEmptyFiles() {
      Function<Attachment, Attachment> emptied =
          it -> it.data().isEmpty() ? it : Attachment.inline(it.name(), it.mediaType(), "");
      return new Question(id, turn, text, files.stream().map(emptied).toList());
    }
  }

  /** A message of the agent. A turn has several if the conversation went on while it waited. */
  record Answer(String id, String turn, List<ChatStep> steps) implements Entry {
    private boolean asksForConfirmation() {
      return steps.stream()
          .flatMap(it -> it.visibleCalls().stream())
          .anyMatch(it -> it.findOpenWait(Kind.CONFIRMATION).isPresent());
    }
  }

  /** The reason why a turn has ended without its reply. */
  record Failure(String code, String message) {
    static Failure of(ErrorCode code, String message) {
      return new Failure(code.id(), message);
    }
  }

  private static final class Turn {
    final String id;
    final List<ChatStep> steps = new ArrayList<>();
    final List<FeedEvent.Action> actions = new ArrayList<>();
    boolean isOpen = true;
    boolean isDropped;

    Turn(String id) {
      this.id = id;
    }
  }

  void apply(FeedEvent event) {
    String key = event.key();
    if (event instanceof FeedEvent.Message it) {
      turns.forEach(
          (other, turn) -> {
            if (it.replaces().contains(turn.id)) {
              drop(other, turn);
            }
          });
      it.messageId().ifPresent(messageIds::add);
      Turn begun = new Turn(turnId.apply(key));
      turns.put(key, begun);
      entries.add(new Question(it.messageId().orElse(begun.id), key, it.text(), it.files()));
    }
    Turn turn = turns.get(key);
    if (turn == null || (turn.isDropped && !(event instanceof FeedEvent.Action))) {
      return;
    }
    switch (event) {
      case FeedEvent.Asking _ -> {
        turn.steps.stream().filter(it -> !it.text().isEmpty()).forEach(ChatStep::complete);
        openStep(key, turn);
      }
      case FeedEvent.Words it -> openStep(key, turn).append(it.text());
      case FeedEvent.Discard _ -> openStep(key, turn).discard();
      case FeedEvent.ToolCalls it -> openStep(key, turn).request(it.calls());
      case FeedEvent.Waiting it -> waits.put(it.waitId(), lastStep(key, turn).hold(it));
      case FeedEvent.WaitEnded it ->
          Optional.ofNullable(waits.get(it.waitId())).ifPresent(ChatStep.Wait::end);
      case FeedEvent.ToolResult it -> {
        // A late result can follow further steps, or the end of the turn.
        for (ChatStep step : turn.steps.reversed()) {
          if (step.settle(it.callId(), it.outcome())) {
            break;
          }
        }
      }
      case FeedEvent.Action it -> {
        turn.actions.add(it);
        report(turn, it);
      }
      case FeedEvent.Reply it -> end(key, turn, it.outcome());
      case FeedEvent.Undelivered it -> end(key, turn, failed(ErrorCode.RUNTIME_ERROR, it.why()));
      case FeedEvent.Abandoned _ ->
          end(key, turn, failed(ErrorCode.RUN_CANCELLED, "The request was cancelled."));
      case FeedEvent.Message _,
          FeedEvent.Thoughts _,
          FeedEvent.Progress _,
          FeedEvent.Continued _,
          FeedEvent.Erased _ -> {}
    }
    if (event.endsTurn() || event instanceof FeedEvent.Waiting) {
      // The AI SDK's own conditions send a confirmation only from the last message.
      List<Answer> asking = ofType(Answer.class).filter(Answer::asksForConfirmation).toList();
      entries.removeAll(asking);
      entries.addAll(asking);
    }
  }

  /** Of a turn that an edit has dropped, only the actions that may have taken effect remain. */
  private void drop(String key, Turn turn) {
    turn.isOpen = false;
    turn.isDropped = true;
    turn.steps.forEach(ChatStep::close);
    turn.steps.clear();
    entries.removeIf(it -> it.turn().equals(key));
    turn.actions.forEach(it -> report(turn, it));
  }

  private void report(Turn turn, FeedEvent.Action action) {
    Optional<ChatStep> holder =
        turn.steps.stream().filter(it -> it.findAction(action.actionId()).isPresent()).findFirst();
    if (holder.isEmpty()
        && (turn.isDropped ? action.outcome() instanceof Outcome.Failed : action.own())) {
      return;
    }
    ChatStep step = holder.orElseGet(() -> lastStep(action.key(), turn));
    step.report(action);
    if (!turn.isOpen) {
      step.close();
    }
  }

  private static Outcome failed(ErrorCode code, String message) {
    return new Outcome.Failed("runtime", 409, message, Optional.empty()).withCode(code);
  }

  private void end(String key, Turn turn, Outcome outcome) {
    turn.isOpen = false;
    boolean hasContent =
        !(outcome instanceof Outcome.Succeeded it) || it.result().has(Attachment.FIELD);
    (hasContent ? openStep(key, turn) : lastStep(key, turn)).endTurn(outcome);
    turn.steps.forEach(ChatStep::close);
  }

  private ChatStep lastStep(String key, Turn turn) {
    return turn.steps.isEmpty() ? openStep(key, turn) : turn.steps.getLast();
  }

  /** Returns the step that takes the turn's next words, and begins one if there is none. */
  private ChatStep openStep(String key, Turn turn) {
    Optional<ChatStep> last = turn.steps.reversed().stream().findFirst();
    if (last.isPresent() && !last.get().isComplete()) {
      return last.get();
    }
    ChatStep step = new ChatStep(turn.id + "-" + (turn.steps.size() + 1), key);
    // A reply that comes after staff have decided belongs at the end, where the user sees it.
    boolean isLate = last.filter(it -> !it.waitsForOthers().isEmpty()).isPresent();
    Optional<Answer> current =
        findNewestAnswer(key).filter(it -> !isLate || it.id().equals(entries.getLast().id()));
    Answer answer =
        current.orElseGet(() -> new Answer(step.id() + "-answer", key, new ArrayList<>()));
    if (current.isEmpty()) {
      entries.add(answer);
    }
    answer.steps().add(step);
    turn.steps.add(step);
    return step;
  }

  /** Returns the messages. The user's older files keep their names and lose their content. */
  List<Entry> entries() {
    List<Entry> shown = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : entries.reversed()) {
      if (entry instanceof Question it) {
        bytes += it.files().stream().mapToLong(file -> file.data().orElse("").length()).sum();
      }
      shown.add(
          entry instanceof Question it && bytes > MAX_FILE_BYTES ? it.withEmptyFiles() : entry);
    }
    return shown.reversed();
  }

  List<Answer> answers() {
    return ofType(Answer.class).toList();
  }

  Optional<Answer> findNewestAnswer(String turn) {
    return ofType(Answer.class).filter(it -> it.turn().equals(turn)).reduce((_, later) -> later);
  }

  Optional<Question> findQuestion(String id) {
    return ofType(Question.class).filter(it -> it.id().equals(id)).findFirst();
  }

  /** Returns the ids of this message's turn and of all later ones. */
  List<String> turnsFrom(Question first) {
    Stream<Question> questions = ofType(Question.class).dropWhile(it -> !it.equals(first));
    return questions.map(it -> turnId.apply(it.turn())).toList();
  }

  /**
   * Returns the message that a client has edited under a new ID. It follows the last message that
   * the client has kept. A client that sends no earlier message has edited none.
   */
  Optional<Question> findOmitted(List<String> kept, String newId) {
    List<Question> all = ofType(Question.class).toList();
    List<Question> omitted =
        all.reversed().stream().takeWhile(it -> !kept.contains(it.id())).toList();
    if (omitted.size() == all.size() || messageIds.contains(newId)) {
      return Optional.empty();
    }
    return omitted.reversed().stream().filter(it -> messageIds.contains(it.id())).findFirst();
  }

  List<ChatStep.Wait> openWaits() {
    return waits.values().stream().filter(ChatStep.Wait::isOpen).toList();
  }

  List<ChatStep.Wait> openWaits(Kind kind) {
    return openWaits().stream().filter(it -> it.kind() == kind).toList();
  }

  boolean isOpen(String turn) {
    return Optional.ofNullable(turns.get(turn)).filter(it -> it.isOpen).isPresent();
  }

  /** Returns whether the turn will go on without an answer from the user or a decision of staff. */
  boolean isAnswering(String turn) {
    return isOpen(turn) && findLastStep(turn).filter(ChatStep::isHeld).isEmpty();
  }

  List<String> answeringTurns() {
    return turns.keySet().stream().filter(this::isAnswering).toList();
  }

  Optional<Failure> findFailure(String turn) {
    return findLastStep(turn).flatMap(ChatStep::failure);
  }

  long countFailures(ErrorCode code) {
    Stream<Failure> failures = turns.keySet().stream().flatMap(it -> findFailure(it).stream());
    return failures.filter(it -> it.code().equals(code.id())).count();
  }

  boolean wasStopped(String turn) {
    return findLastStep(turn).filter(ChatStep::wasStopped).isPresent();
  }

  private Optional<ChatStep> findLastStep(String turn) {
    return Optional.ofNullable(turns.get(turn))
        .flatMap(it -> it.steps.reversed().stream().findFirst());
  }

  private <T> Stream<T> ofType(Class<T> type) {
    return entries.stream().filter(type::isInstance).map(type::cast);
  }
}

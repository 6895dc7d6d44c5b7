package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Writes turns as the messages of one prompt. External content, such as data and tool results, is
 * enclosed in delimiters that the content cannot contain. Blobs must have been loaded.
 */
final class TurnRenderer {
  private static final int MAX_CALL_NUMBER = 10_000;
  private static final String OWN_CALLS = "My tool calls in this turn";
  private static final DateTimeFormatter DATE_FORMAT =
      DateTimeFormatter.ofPattern("EEEE, uuuu-MM-dd", Locale.ENGLISH);

  /** A result between the delimiters of a scope. */
  private record Enclosed(String scope, int maxTokens, String text) {}

  private final List<PromptMessage> messages = new ArrayList<>();
  private final String scope;
  private final AgentExchange exchange;
  private final boolean isRemote;

  private final List<Integer> cachePoints = new ArrayList<>();

  /** The model calls of the turns so far. Call ids must be unique within a prompt. */
  private int earlierCalls;

  /** The newest date that the prompt has stated. */
  private Optional<LocalDate> statedDate = Optional.empty();

  /**
   * Begins a prompt for the exchange.
   *
   * @param scope makes the delimiters differ between sessions
   */
  TurnRenderer(String scope, AgentExchange exchange) {
    this.scope = scope;
    this.exchange = exchange;
    this.isRemote = exchange.isRemote();
  }

  List<PromptMessage> messages() {
    return messages;
  }

  /** Returns the indexes of the messages at which prompts of a shared conversation end. */
  List<Integer> cachePoints() {
    return cachePoints;
  }

  /**
   * Adds a shared conversation.
   *
   * @param beforeReply gets the key of each own reply, and may add the work that led to it
   */
  void addConversation(RemarkRenderer.Rendering conversation, Consumer<String> beforeReply) {
    for (int i = 0; i < conversation.messages().size(); i++) {
      Optional.ofNullable(conversation.replyKeys().get(i)).ifPresent(beforeReply);
      if (conversation.cachePoints().contains(i)) {
        cachePoints.add(messages.size());
      }
      messages.add(conversation.messages().get(i));
    }
  }

  String delimit(String text) {
    return UntrustedText.enclose(scope, text);
  }

  /** Returns the sentence that tells the model a date. */
  static String dateSentence(LocalDate date) {
    return "Today is " + DATE_FORMAT.format(date) + " (UTC).";
  }

  /** The system prompt states the first turn's date, so only a later day is announced here. */
  private String dateNotice(Optional<LocalDate> date) {
    boolean isNewDay = date.isPresent() && statedDate.filter(date.get()::isAfter).isPresent();
    statedDate = isNewDay ? date : statedDate.or(() -> date);
    return isNewDay && !isRemote ? "[" + dateSentence(date.orElseThrow()) + "]\n\n" : "";
  }

  void add(PlainTurn turn) {
    add("", turn, OWN_CALLS);
  }

  /** Adds a turn from the session of the agent that has handed off the conversation. */
  void addHanded(PlainTurn turn, String agent) {
    add("", turn, "The tool calls of the agent " + agent + " in this turn");
  }

  private void add(String notice, PlainTurn turn, String callsTitle) {
    addUser(
        surround(
            notice, turn.message(), turn.input().isEmpty() ? "" : "\n\n" + delimit(turn.input())),
        turn.media());
    String calls = turn.calls().isEmpty() ? "" : callsTitle + ":\n" + delimit(turn.calls()) + "\n";
    addReply(surround(calls, turn.reply(), ""));
  }

  /** An unchanged text stays the same instance, whose encoded form the next request reuses. */
  private static String surround(String before, String text, String after) {
    return before.isEmpty() && after.isEmpty() ? text : before + text + after;
  }

  /** Adds an earlier turn with its calls and results as the model first saw them. */
  void add(RememberedTurn turn, boolean withToolCalls) {
    if (turn.rounds().isEmpty() || !withToolCalls) {
      add(dateNotice(turn.date()), PlainTurn.of(turn), OWN_CALLS);
    } else {
      addWork(turn.fullMessage(), turn.work().orElseThrow(), false);
      addReply(turn.reply());
    }
    // Providers take files only from the user.
    turn.work()
        .flatMap(TurnRecord::replyFiles)
        .map(it -> ShownValue.ofFiles(Attachment.listOf(it), turn.work().get().input().maxTokens()))
        .ifPresent(
            it ->
                addUser("These files were part of your reply:\n" + delimit(it.text()), it.media()));
  }

  /** Adds a message and the model's work on it. */
  void addWork(String message, TurnRecord turn, boolean isCurrent) {
    ShownValue files = ShownValue.ofFiles(turn.input().files(), turn.input().maxTokens());
    // A remote agent gets the files themselves.
    String input = (PlainTurn.inputText(turn.input()) + (isRemote ? "" : files.fileText())).strip();
    String data = input.isEmpty() ? "" : "\n\n" + delimit(input);
    addUser(
        surround(dateNotice(turn.input().date()), message, data + omittedCalls(turn)),
        isRemote ? turn.input().files() : files.media());
    turn.rounds().forEach(it -> addRound(it, isCurrent));
    earlierCalls += turn.rounds().isEmpty() ? 0 : turn.rounds().getLast().call();
  }

  private static String omittedCalls(TurnRecord turn) {
    return turn.omitted().isEmpty()
        ? ""
        : "\n\nYour first tool calls for this message are left out, because they do not fit. Do not repeat them. Their numbers by tool: "
            + turn.omitted().stream()
                .collect(Collectors.groupingBy(it -> it, TreeMap::new, Collectors.counting()));
  }

  private void addRound(ModelRound round, boolean isCurrent) {
    // Another model cannot verify the signatures, and needs none for a turn that has ended.
    Optional<JsonNode> attached =
        round
            .attached()
            .filter(_ -> isCurrent || exchange.model().equals(Optional.of(round.model())));
    if (round.kind() == ModelRound.Kind.PLAN) {
      addPlanRequest();
    }
    messages.add(
        new PromptMessage.Agent(
            round.calls().isEmpty() ? orPlaceholder(round.text()) : round.text(),
            round.calls().stream()
                .map(it -> new ModelAnswer.Call(id(round, it), it.tool(), it.arguments()))
                .toList(),
            attached));
    switch (round.kind()) {
      case CALLS -> round.calls().forEach(it -> addResult(round, it, isCurrent));
      case PLAN -> addUser("Now do it.", List.of());
      case REJECTED_REPLY -> addUser(repairPrompt(round.text()), List.of());
    }
  }

  private String id(ModelRound round, RecordedCall call) {
    return ToolCallIds.of(
        (earlierCalls + round.call()) % MAX_CALL_NUMBER, ToolCallIds.index(call.id()));
  }

  private void addResult(ModelRound round, RecordedCall call, boolean isCurrent) {
    ShownValue result = ShownValue.ofResult(call, round.maxTokens());
    var edited =
        call.edited().map(it -> delimit(PromptTokens.shorten(it.toString(), round.maxTokens())));
    String notice = "An approver replaced the arguments of this call with these:\n";
    String edit = edited.map(it -> notice + it + "\nThe result:\n").orElse("");
    // The run notes when a call of an earlier attempt has answered the request.
    String note =
        call.outcome() instanceof Outcome.Succeeded ok
                && isCurrent
                && !exchange.earlierCalls().isEmpty()
            ? ok.note().map(it -> "\n" + it).orElse("")
            : "";
    // The arguments stay with the agent that asked for them, since this one may not read them.
    String editBelow =
        InternalTools.isDelegation(call.tool()) && !call.outcome().edits().isEmpty()
            ? "An approver changed a call that was made for this request, so the work may differ from what you asked for.\n"
            : "";
    String enclosed =
        call.outcome() instanceof Outcome.Succeeded ok && note.isEmpty()
            ? delimitOnce(call.cache(), ok.result(), result, round.maxTokens())
            : delimit(result.text() + note);
    String text = editBelow.isEmpty() && edit.isEmpty() ? enclosed : editBelow + edit + enclosed;
    boolean failed = !(call.outcome() instanceof Outcome.Succeeded);
    messages.add(
        new PromptMessage.Tool(id(round, call), call.tool(), text, failed, result.media()));
  }

  private String delimitOnce(CallCache cache, JsonNode result, ShownValue shown, int maxTokens) {
    return cache
        .<Enclosed>get(
            CallCache.Kind.TEXT,
            result,
            it -> it.maxTokens() == maxTokens && it.scope().equals(scope),
            _ -> new Enclosed(scope, maxTokens, delimit(shown.text())))
        .text();
  }

  void addPlanRequest() {
    addUser(
        "First write a short numbered plan, and nothing else. Your tools will be: "
            + exchange.received().tools().stream()
                .map(tool -> tool.name() + " (" + tool.description() + ")")
                .toList(),
        List.of());
  }

  /** Tells a model that has just read results that it must answer now. */
  void addLastCallNotice() {
    if (messages.getLast() instanceof PromptMessage.Tool) {
      addNotice(
          "You have reached your limit of steps. Give your final reply now, with what you have, and say what remains undone.");
    }
  }

  /** Ends the prompt with what has changed while calls waited, so that its prefix stays cached. */
  void addChanges(String endedWaits) {
    String changes = (dateNotice(exchange.resumedOn()) + endedWaits).strip();
    if (!changes.isEmpty() && !isRemote) {
      addNotice(changes);
    }
  }

  void addEmptyReplyNotice() {
    addNotice("Your last reply was empty. Reply with text, or call a tool.");
  }

  void addMalformedCallNotice() {
    addNotice(
        "Your last tool call was malformed, so it was not executed. Call one of your tools with a JSON object as its arguments, or reply.");
  }

  /** Some servers refuse two user messages in a row, and others one after a tool's result. */
  private void addNotice(String notice) {
    messages.addAll(
        switch (messages.removeLast()) {
          case PromptMessage.Tool it ->
              List.of(it.withNotice((it.notice() + "\n" + notice).strip()));
          case PromptMessage.User it ->
              List.of(new PromptMessage.User(it.text() + "\n\n" + notice, it.attachments()));
          case PromptMessage.Agent it -> List.of(it, new PromptMessage.User(notice));
        });
  }

  private String repairPrompt(String reply) {
    return switch (AgentOutputValidator.validateReply(exchange.received().agent(), reply)) {
      case AgentOutputValidator.Verdict.Invalid faulty ->
          "Your reply does not satisfy the output schema:\n- "
              + String.join("\n- ", faulty.schemaErrors())
              + "\nReply again with the corrected JSON value and nothing else.";
      case AgentOutputValidator.Verdict.Valid _ -> "Go on.";
    };
  }

  void addUser(String text, List<Attachment> media) {
    messages.add(new PromptMessage.User(text, media));
  }

  private void addReply(String text) {
    messages.add(new PromptMessage.Agent(orPlaceholder(text), List.of()));
  }

  /** Providers refuse an empty message. */
  static String orPlaceholder(String text) {
    return text.isBlank() ? "[no text]" : text;
  }
}

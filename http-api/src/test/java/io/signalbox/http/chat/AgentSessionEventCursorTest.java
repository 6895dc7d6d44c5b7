package io.signalbox.http.chat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.BrowserAccess;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A place in a session's stream needs nothing but itself, so any node goes on from it. */
class AgentSessionEventCursorTest {
  private static final SessionId SESSION = new SessionId("t", "support", "s");
  private final List<SessionEventBatch> journal = new ArrayList<>();

  private void row(SessionEvent... events) {
    journal.add(new SessionEventBatch(Instant.EPOCH, "", List.of(events), false));
  }

  private FeedPage read(String from, boolean isOwn, boolean isChat, String live) {
    var cursor =
        new AgentSessionEventCursor(
            from, isOwn, isChat, rows -> journal.stream().skip(rows).toList());
    journal.stream().skip(cursor.rows()).forEach(cursor::applyRow);
    cursor.applyPartialAnswer("", live);
    return cursor.take();
  }

  private FeedPage chat(String from, String live) {
    return read(from, true, true, live);
  }

  private static List<String> words(FeedPage page) {
    return page.events().stream()
        .flatMap(
            it ->
                it instanceof FeedEvent.Words words
                    ? Stream.of(it.key() + ":" + words.text())
                    : it instanceof FeedEvent.Discard
                        ? Stream.of(it.key() + " discard")
                        : Stream.empty())
        .toList();
  }

  private static ToolDefinition tool(String name) {
    return new ToolDefinition(
        name,
        "http",
        "",
        Json.object(),
        Optional.empty(),
        ToolRisk.WRITE,
        OnUnknownOutcome.IDEMPOTENT,
        Duration.ZERO,
        List.of(),
        Json.object());
  }

  private static SessionEvent message(String key) {
    return message(key, Optional.empty());
  }

  private static SessionEvent message(String key, Optional<JsonNode> schema) {
    var agent =
        new AgentDefinition(
            "support",
            "",
            "",
            "",
            "openai/m",
            List.of(),
            schema,
            AgentDefinition.Limits.STANDARD,
            Optional.empty(),
            Optional.empty(),
            AgentCapabilities.NONE);
    List<ToolDefinition> tools =
        List.of(
            tool("refund"), tool("order"), InternalTools.find(InternalTools.SEARCH).orElseThrow());
    return new SessionEvent.MessageReceived(
        key,
        new RunId("t", "SECRET-run"),
        1,
        agent,
        tools,
        "Hi",
        Json.object(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static SessionEvent asked(String key, int call) {
    return new SessionEvent.ModelAsked(key, call, Optional.empty(), false);
  }

  private static SessionEvent says(String key, int call, String text) {
    return new SessionEvent.ModelReplied(
        key, call, new ModelAnswer.Text(text, Json.object().put("thoughts", "SECRET"), Usage.NONE));
  }

  private static SessionEvent calls(String key, String text, String... tools) {
    List<ModelAnswer.Call> calls =
        Stream.of(tools).map(it -> new ModelAnswer.Call(it, it, Json.object())).toList();
    return new SessionEvent.ModelReplied(
        key, 1, new ModelAnswer.ToolCalls(text, calls, Json.object(), Usage.NONE));
  }

  private static ObjectNode result(String text) {
    return Json.object().put("message", text);
  }

  private static Outcome ok(JsonNode result) {
    return new Outcome.Succeeded(result, Usage.NONE, Optional.of("SECRET"));
  }

  private static SessionEvent replied(String key, JsonNode result) {
    return new SessionEvent.Replied(key, ok(result));
  }

  @Test
  void anotherReaderGetsNoUnfinishedWordBecauseItMayBecomeACredential() {
    row(message("a"), asked("a", 1));
    assertThat(words(read("0", false, false, "Use ghp_16C7"))).containsExactly("a:Use ");
  }

  @Test
  void textIsNotSentTwiceAndIsDiscardedWhenTheModelStartsOver() {
    row(message("a"), asked("a", 1));
    String cursor = chat("0", "Good ").cursor();
    for (int i = 0; i < 100; i++) {
      row(message("queued" + i));
    }
    cursor = chat(cursor, "Good ").cursor();
    assertThat(words(chat(cursor, "Good day"))).containsExactly("a:day");
    assertThat(words(chat(cursor, "Good "))).isEmpty();
    assertThat(words(chat(cursor, "Hello"))).containsExactly("a discard", "a:Hello");
  }

  @Test
  void aChatHasNeitherThePlanNorAReplyThatIsSentBack() {
    row(
        message("a", Optional.of(Json.object())),
        new SessionEvent.ModelAsked("a", 1, Optional.of("plan"), false));
    assertThat(words(chat("0", "1. Gr"))).isEmpty();
    row(says("a", 1, "1. Greet"), asked("a", 2));
    assertThat(words(chat("0", "no JS"))).isEmpty();
    row(says("a", 2, "no JSON"), asked("a", 3));
    row(says("a", 3, "{}"), replied("a", result("{}")));
    assertThat(words(chat("0", ""))).containsExactly("a:{}");
    assertThat(words(read("0", true, false, "")))
        .containsExactly("a:1. Greet", "a:no JSON", "a:{}");
  }

  @Test
  void aStoppedAnswerAndAForksHistoryShowNoReasoning() {
    String text = "Well. <thinking>SECRET";
    row(message("a"), asked("a", 1));
    var stopped =
        new ModelAnswer.Text(text, Json.object().put(ModelAnswer.CUT_OFF, true), Usage.NONE);
    row(new SessionEvent.ModelReplied("a", 1, stopped));
    assertThat(words(chat("0", ""))).containsExactly("a:Well. ");

    ObjectNode past = Json.object();
    for (String role : List.of("user", "agent")) {
      ObjectNode entry = past.withArrayProperty("transcript").addObject().put("role", role);
      entry
          .put("content", "<thinking>SECRET</thinking>" + text)
          .putObject("metadata")
          .put("key", "c");
    }
    row(new SessionEvent.Continued(SESSION, "", "user:ada", past, false, false));
    assertThat(words(chat("0", "").asHistory())).containsExactly("c:Well.");
  }

  @Test
  void credentialsAreMaskedExceptInTheOwnersReplyAndWait() {
    String token = "ghp_" + "R8mK2vQ9xL4nT7wY1cB6dF3hJ5pZ0sAuE8gN";
    var wait =
        new SessionWait(
            "a",
            "order",
            "w1",
            "order",
            SessionWait.Kind.CLIENT,
            Optional.empty(),
            "r",
            Optional.of(result(token)),
            true,
            Optional.empty());
    row(((SessionEvent.MessageReceived) message("a")).withMessage(token), asked("a", 1));
    row(calls("a", "", "order"), new SessionEvent.WaitStarted(wait, 1));
    row(new SessionEvent.ToolSettled("a", "order", ok(result(token))), replied("a", result(token)));
    assertThat(FeedEventJson.of(read("0", false, false, "")).toString())
        .doesNotContain(token)
        .contains("\"sent\":true");
    assertThat(chat("0", "").events().stream().filter(it -> it.toString().contains(token)))
        .hasExactlyElementsOfTypes(FeedEvent.Waiting.class, FeedEvent.Reply.class);
  }

  @Test
  void aHeldReplyHasNoWordsAndEndsTheTurnWithItsCause() {
    ObjectNode held = result(HeldReplyFilter.NOTICE);
    held.putObject("metadata").putObject("guarded").put("verdict", "held");
    row(message("a"), asked("a", 1));
    row(says("a", 1, HeldReplyFilter.NOTICE), replied("a", held));
    FeedPage page = chat("0", "");
    assertThat(words(page)).isEmpty();
    assertThat(page.events().getLast().toString()).contains(ErrorCode.APPROVAL_PENDING.id());
  }

  @Test
  void interleavedTurnsAndAHandoffGiveTheSameEventsFromEveryCursor() {
    row(message("a"), asked("a", 1));
    row(calls("a", "I will ask.", InternalTools.HANDOFF));
    row(message("b"), asked("b", 1));
    row(says("b", 1, "At nine."), replied("b", result("At nine.")));
    ObjectNode handed = result("Paid.").put("answeredBy", "billing");
    handed.putArray("earlierText").add("I will ask.").add("Checking.");
    row(
        new SessionEvent.ToolSettled("a", InternalTools.HANDOFF, ok(handed)),
        new SessionEvent.Concluded("a", handed));
    row(replied("a", handed));
    FeedPage all = chat("0", "");
    assertThat(words(all)).containsExactly("a:I will ask.", "b:At nine.", "a:Checking.\n\nPaid.");
    List<FeedEvent> events = all.events();
    for (int i = 0; i < events.size(); i++) {
      assertThat(chat(events.get(i).cursor(), "").events())
          .isEqualTo(events.subList(i + 1, events.size()));
    }
  }

  @Test
  void theHistoryFollowsARewindAnErasureAndAFork() {
    for (String key : List.of("a", "b")) {
      row(message(key), asked(key, 1), says(key, 1, "Yes."), replied(key, result("Yes.")));
    }
    row(new SessionEvent.Continued(SESSION, "a", "user:ada", Json.object(), false, false));
    assertThat(words(chat("0", "").asHistory())).containsExactly("a:Yes.");
    row(new SessionEvent.SessionErased("user:ada", "", Optional.empty()));
    assertThat(chat("0", "").asHistory().events()).isEmpty();

    ObjectNode past = Json.object();
    for (List<String> line :
        List.of(List.of("user", "Hi"), List.of("agent", "Bad"), List.of("agent", "Good"))) {
      past.withArrayProperty("transcript")
          .addObject()
          .put("role", line.get(0))
          .put("content", line.get(1))
          .putObject("metadata")
          .put("key", "c");
    }
    row(new SessionEvent.Continued(SESSION, "", "user:ada", past, false, false));
    assertThat(words(chat("0", "").asHistory())).containsExactly("c:Good");
  }

  @Test
  void anEndUserSeesTheWaitButNoInternalDetail() {
    String key = "SECRET-2";
    Outcome denied =
        new Outcome.Failed("authorization", 403, "SECRET reason", Optional.empty())
            .withCode(ErrorCode.APPROVAL_DENIED);
    var wait =
        new SessionWait(
            key,
            "refund",
            "w1",
            "refund",
            SessionWait.Kind.APPROVAL,
            Optional.of("SECRET-3"),
            "SECRET",
            Optional.of(result("A-1")),
            false,
            Optional.empty());
    var edited =
        new SessionEvent.ActionCall(
            "pay", result("Paris"), Optional.of(result("SECRET")), false, false);
    row(message(key), asked(key, 1), calls(key, "", "refund", "order", InternalTools.SEARCH));
    row(new SessionEvent.WaitStarted(wait, 1));
    row(new SessionEvent.ToolSettled(key, "order", ok(result("shipped"))));
    row(new SessionEvent.ToolSettled(key, InternalTools.SEARCH, ok(result("SECRET"))));
    row(new SessionEvent.ToolSettled(key, "refund", denied), asked(key, 2));
    row(new SessionEvent.WaitSettled(key, "w2", ok(result("R-7")), Optional.of(edited)));
    row(says(key, 2, "No."), replied(key, result("No.").put("metadata", "SECRET")));

    assertThat(shownWith("*"))
        .contains("shipped", "w1", "A-1", "R-7", "approval_denied", "No.")
        .doesNotContain("SECRET", InternalTools.SEARCH);
    assertThat(shownWith("refund")).contains("Paris").doesNotContain("shipped", "R-7");
  }

  private String shownWith(String results) {
    EndUserView view = new EndUserView(new BrowserAccess(List.of(), List.of(results)));
    return FeedEventJson.of(
            new FeedPage(chat("0", "").events().stream().flatMap(view::apply).toList(), ""))
        .toString();
  }
}

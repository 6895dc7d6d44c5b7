package io.signalbox.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.chat.ChatTranscript.Failure;
import io.signalbox.chat.ChatTranscript.Question;
import io.signalbox.chat.WebChatRequest.UserMessage;
import io.signalbox.http.chat.ChatMessage;
import io.signalbox.http.chat.ChatSession;
import io.signalbox.http.chat.FeedEvent;
import io.signalbox.http.chat.FeedPage;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.support.FeedFollower;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.SessionWait.Kind;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One request to a chat. It passes what is new in the request on to the session, and then follows
 * the session's events. Repeating a request changes nothing. Methods block.
 */
final class WebChatExchange {
  /** The part of the journal that a request reads. A turn without tool calls has two rows. */
  private static final int HISTORY_ROWS = 200;

  static final String HELD_MARK = "_";

  private static final Failure REPLACED =
      Failure.of(
          ErrorCode.CONTENT_ERASED, "The conversation was erased or rewound. Load it again.");

  private final ChatSession session;
  private final ChatTranscript transcript;

  private List<String> ignored = List.of();
  private boolean hasPolled;
  private String cursor;

  WebChatExchange(ChatSession session, ApiCall call) {
    // A token's holder gets its keys already hashed, and every reader must get the same IDs.
    transcript = new ChatTranscript(call.browser().isPresent() ? key -> key : ChatContext::turnId);
    this.session = session;
    FeedPage history = session.history(HISTORY_ROWS);
    history.events().forEach(transcript::apply);
    cursor = history.cursor();
  }

  ChatTranscript transcript() {
    return transcript;
  }

  /** Staff release a held reply without a new event, so the cursor also counts the held replies. */
  String cursor() {
    long held = transcript.countFailures(ErrorCode.APPROVAL_PENDING);
    return held == 0 ? cursor : cursor + HELD_MARK + held;
  }

  /** Delivers the request's answers and its message, and returns the key of the message's turn. */
  Optional<String> submit(WebChatRequest request) {
    ignored = request.ignored();
    Optional<UserMessage> newest = request.message();
    // A client may hold the text as it sent it, or as the session has it after a guardrail.
    Optional<Question> known =
        newest.flatMap(
            sent -> transcript.findQuestion(sent.id()).filter(it -> it.text().equals(sent.text())));
    Optional<String> repeated = known.filter(it -> !regenerates(request, it)).map(Question::turn);
    Optional<ChatMessage> message = Optional.empty();
    if (newest.isPresent() && repeated.isEmpty()) {
      UserMessage it = newest.get();
      boolean reusesId =
          transcript.findQuestion(it.id()).isPresent() && request.replaces().isPresent();
      ChatMessage sent = toMessage(it, request.tools());
      message = Optional.of(sent.replacing(findReplaced(request, it), reusesId));
    }
    answer(request);
    return message.map(it -> session.send(it).key()).or(() -> repeated);
  }

  /** Clients also regenerate in order to retry, so the newest turn is followed while it is open. */
  private boolean regenerates(WebChatRequest request, Question question) {
    return request.replaces().equals(Optional.of(question.id()))
        && (!transcript.isOpen(question.turn()) || transcript.turnsFrom(question).size() > 1);
  }

  private List<String> findReplaced(WebChatRequest request, UserMessage message) {
    Optional<Question> named = request.replaces().flatMap(transcript::findQuestion);
    // A message that was refused is not in the session, and regenerating it sends it again.
    if (named.isEmpty() && request.replaces().filter(it -> !it.equals(message.id())).isPresent()) {
      throw ProblemException.invalid(
          "The message that this one replaces is not in the chat's history. Load the chat again, or send a new message.");
    }
    Optional<Question> first = named.or(() -> transcript.findOmitted(request.kept(), message.id()));
    return first.map(transcript::turnsFrom).orElse(List.of());
  }

  private static ChatMessage toMessage(UserMessage message, JsonNode tools) {
    ObjectNode body = Json.object().put("messageId", message.id()).put("content", message.text());
    if (!tools.isMissingNode()) {
      body.set(ClientTool.FIELD, tools);
    }
    if (!message.files().isEmpty()) {
      body.set(Attachment.FIELD, Attachment.toJson(message.files()));
    }
    return ChatMessage.parse(JsonFieldReader.of(body));
  }

  /** Clients repeat all their earlier answers, so those to waits that have ended are skipped. */
  private void answer(WebChatRequest request) {
    for (ChatStep.Wait wait : transcript.openWaits()) {
      Optional<WaitAnswer> result =
          wait.call().filter(_ -> wait.kind() == Kind.CLIENT).map(request.results()::get);
      // The session refuses a confirmation of any other wait, such as an approval by staff.
      var confirmed = Optional.ofNullable(request.confirmations().get(wait.id()));
      Optional<WaitAnswer> answer =
          confirmed.<WaitAnswer>map(WaitAnswer.Confirmation::new).or(() -> result);
      if (request.cancellations().contains(wait.id())) {
        session.withdraw(wait.id());
        wait.end();
      } else if (answer.isPresent()) {
        // Parsing checks the size of the answer.
        session.answer(wait.id(), WaitAnswer.parse(JsonFieldReader.of(answer.get().toJson())));
        wait.end();
      }
    }
  }

  /** Reads the session's new events and returns the frames for them. */
  FeedFollower.Frames poll(FrameEncoder encoder) {
    FeedPage page = hasPolled ? session.follow(cursor) : session.read(cursor);
    cursor = page.cursor();
    if (hasPolled && page.events().isEmpty()) {
      return new FeedFollower.Frames("", false);
    }
    hasPolled = true;
    page.events().forEach(transcript::apply);
    boolean isReplaced =
        page.events().stream()
            .anyMatch(it -> it instanceof FeedEvent.Erased || it instanceof FeedEvent.Continued);
    StringBuilder text = new StringBuilder();
    List<JsonNode> frames = new ArrayList<>(isReplaced ? encoder.fail(REPLACED) : encoder.next());
    if (!ignored.isEmpty()) {
      // The first frame of an AG-UI run must be its start.
      frames.add(
          Math.min(1, frames.size()),
          encoder.notice("ignored", Json.object().set("fields", Json.tree(ignored))));
      ignored = List.of();
    }
    for (FeedEvent event : page.events()) {
      if (event instanceof FeedEvent.Progress it && !encoder.hasEnded) {
        frames.add(
            encoder.notice("progress", Json.object().set("speakers", Json.tree(it.speakers()))));
      }
    }
    for (JsonNode frame : frames) {
      text.append("data: ").append(frame.isTextual() ? frame.asText() : frame).append("\n\n");
    }
    return new FeedFollower.Frames(text.toString(), encoder.hasEnded);
  }
}

package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatSamples.IDENTITY;
import static io.signalbox.formats.chat.ChatSamples.decode;
import static io.signalbox.formats.chat.ChatSamples.events;
import static io.signalbox.formats.chat.ChatSamples.json;
import static io.signalbox.formats.chat.ChatSamples.raw;
import static io.signalbox.formats.chat.ChatSamples.received;
import static io.signalbox.formats.chat.ChatSamples.reply;
import static io.signalbox.formats.chat.ChatSamples.signed;
import static io.signalbox.formats.chat.ChatSamples.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.ReplyStreamer;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Seeded properties of the chat codecs. */
class ChatRoundTripTest {
  private static final int ROUNDS = 150;
  private static final String WITH_USAGE =
      "{'messages':[{'role':'user'}],'stream_options':{'include_usage':true}}";

  private final Random random = new Random(34);
  private final ChatClientCodec client = new ChatClientCodec();

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private String words() {
    return Stream.generate(() -> pick(List.of("a", "ü", "\"", "\n", " ", "}", "\\", "字")))
        .limit(random.nextInt(12))
        .collect(Collectors.joining("", "w", ""));
  }

  private ObjectNode randomCompletion() {
    ObjectNode body =
        json(
            "{'id':'x','object':'chat.completion','created':5,'model':'m','future':{'a':[1]},'usage':{'prompt_tokens':3}}");
    int choices = 1 + random.nextInt(3);
    for (int i = 0; i < choices; i++) {
      ObjectNode choice = body.withArrayProperty("choices").addObject().put("index", i);
      ObjectNode message = choice.putObject("message").put("role", "assistant");
      message
          .put("content", words())
          .put(pick(List.of("reasoning_content", "refusal", "new")), words());
      ArrayNode logprobs = choice.putObject("logprobs").putArray("content");
      random.ints(2).forEach(it -> logprobs.addObject().put("token", words()).put("logprob", it));
      for (int n = random.nextInt(3); n > 0; n--) {
        String arguments = Json.object().put("q", words()).toString();
        message
            .withArrayProperty("tool_calls")
            .add(ChatToolCalls.write(new ContentBlock.ToolCall("c" + n, "look", arguments)));
      }
      choice.put("finish_reason", message.has("tool_calls") ? "tool_calls" : "length");
    }
    return body;
  }

  private Stream<String> cut(String text) {
    int at = random.nextInt(text.length() + 1);
    return Stream.of(text.substring(0, at), text.substring(at));
  }

  /** Returns the pieces in which a server may send the choice. */
  private Deque<ObjectNode> pieces(JsonNode choice) {
    List<ObjectNode> deltas = new ArrayList<>(List.of(json("{'role':'assistant'}")));
    choice.path("message").properties().stream()
        .filter(it -> it.getValue().isTextual() && !it.getKey().equals("role"))
        .forEach(
            it ->
                cut(it.getValue().asText())
                    .forEach(s -> deltas.add(Json.object().put(it.getKey(), s))));
    JsonNode calls = choice.at("/message/tool_calls");
    for (int i = 0; i < calls.size(); i++) {
      ObjectNode call = calls.get(i).<ObjectNode>deepCopy().put("index", i);
      for (String arguments : cut(call.at("/function/arguments").asText()).toList()) {
        call.withObjectProperty("function").put("arguments", arguments);
        deltas.add(Json.object().set("tool_calls", Json.tree(List.of(call))));
        call = Json.object().put("index", i);
      }
    }
    Deque<ObjectNode> pieces = new ArrayDeque<>();
    deltas.forEach(it -> pieces.add(Json.object().set("delta", it)));
    for (JsonNode it : choice.at("/logprobs/content")) {
      pieces.add(Json.object().set("logprobs", Json.tree(Map.of("content", List.of(it)))));
    }
    pieces.add(Json.object().set("finish_reason", choice.get("finish_reason")));
    pieces.forEach(it -> it.set("index", choice.get("index")));
    return pieces;
  }

  @Test
  void aStreamInAnyPiecesEqualsTheWholeBody() {
    for (int round = 0; round < ROUNDS; round++) {
      ObjectNode body = randomCompletion();
      List<Deque<ObjectNode>> open =
          new ArrayList<>(body.path("choices").valueStream().map(this::pieces).toList());
      List<JsonNode> events = new ArrayList<>();
      while (!open.isEmpty()) {
        ObjectNode chunk = body.deepCopy().putNull("usage");
        chunk.putArray("choices").add(pick(open).removeFirst());
        events.add(chunk);
        open.removeIf(Deque::isEmpty);
      }
      events.add(Json.object().set("usage", body.get("usage")));
      events.add(TextNode.valueOf("[DONE]"));
      assertThat(decode(events).body()).isEqualTo(body);
      assertThat(decode(events).needsRepair()).isFalse();
    }
  }

  @Test
  void theEventsOfABodyGiveTheBodyBack() {
    for (int round = 0; round < ROUNDS; round++) {
      ObjectNode body = randomCompletion();
      assertThat(decode(events(client.toEventStream(body, raw(WITH_USAGE)))).body())
          .isEqualTo(body);
    }
  }

  /** Returns blocks in any order, of which the first is signed so that their order matters. */
  private List<ContentBlock> randomBlocks() {
    List<ModelApi> issuers = List.of(ModelApi.ANTHROPIC, ModelApi.RESPONSES, ModelApi.CHAT);
    List<ContentBlock> blocks = new ArrayList<>(List.of(signed(words(), pick(issuers), words())));
    for (int n = random.nextInt(5); n > 0; n--) {
      ContentBlock call = new ContentBlock.ToolCall("c" + n, "look", "{}");
      ReasoningSignature redacted = new ReasoningSignature(pick(issuers), words(), true);
      blocks.addAll(
          pick(
              List.<List<ContentBlock>>of(
                  List.of(call),
                  List.of(signed("", ModelApi.GEMINI, words()), call),
                  List.of(
                      signed("", ModelApi.GEMINI, words()), new ContentBlock.Text(words()), call),
                  List.of(new ContentBlock.Text(words()), signed(words(), pick(issuers), words())),
                  List.of(new ContentBlock.Reasoning("", Optional.of(redacted))),
                  List.of(new ContentBlock.Native(pick(issuers), "web", json("{'type':'web'}"))))));
    }
    return blocks;
  }

  @Test
  void aTranslatedReplyIsTheSameWholeAndStreamedAndComesBackInOrder() {
    ClientTranslation translation = client.translate(json(WITH_USAGE), new TranslationLosses());
    for (int round = 0; round < 4 * ROUNDS; round++) {
      ModelReply reply = reply(FinishReason.STOP, randomBlocks());
      ObjectNode whole = received(translation.encodeReply(IDENTITY, reply));
      String stream = new ReplyStreamer(translation.newStreamEncoder(IDENTITY)).finish(reply);
      assertThat(decode(events(stream)).body()).isEqualTo(whole);

      ObjectNode next = Json.object();
      next.putArray("messages").add(whole.at("/choices/0/message"));
      Prompt.Turn turn =
          client.translate(next, new TranslationLosses()).prompt().turns().getFirst();
      assertThat(turn.blocks()).isEqualTo(reply.blocks());
    }
  }

  private void damage(JsonNode node) {
    JsonNode junk =
        pick(
            ChatParts.elements(
                value("[null,7,'x',true,[],{},[7],[{}],{'text':[]},[{'thinking':7}]]")));
    node.forEach(this::damage);
    if (node instanceof ObjectNode object && !object.isEmpty() && random.nextInt(5) == 0) {
      object.set(pick(object.propertyStream().map(Map.Entry::getKey).toList()), junk);
    } else if (node instanceof ArrayNode array && random.nextInt(9) == 0) {
      array.add(junk);
    }
  }

  @Test
  void aDamagedResponseOrRequestCausesAtMostARefusal() {
    for (int round = 0; round < 4 * ROUNDS; round++) {
      ObjectNode body = ChatCompletions.of(IDENTITY, reply(FinishReason.STOP, randomBlocks()));
      List<JsonNode> events = events(client.toEventStream(body, raw(WITH_USAGE)));
      events.forEach(this::damage);
      damage(body);
      ObjectNode request = Json.object();
      request
          .putArray("messages")
          .add(body.findPath("message").isObject() ? body.findPath("message") : body);
      ChatDialect dialect = pick(List.of(ChatDialect.values()));
      ChatProviderCodec codec = new ChatProviderCodec(dialect);
      TranslationLosses losses = new TranslationLosses();
      assertThatCode(
              () -> {
                ChatStreamDecoder decoder = decode(events);
                var _ = decoder.needsRepair();
                var _ =
                    decoder.repairedEnd(
                        ChatCompletions.normalize(decoder.body(), IDENTITY, TokenUsage.NONE));
                var _ = ChatCompletions.normalize(body, IDENTITY, codec.decodeReply(body).usage());
                var _ = dialect.adapt(RawJson.of(request), losses);
              })
          .doesNotThrowAnyException();
      ProviderTarget target = new ProviderTarget("m", false, Optional.empty());
      assertThat(
              catchThrowable(
                  () ->
                      codec.encodeRequest(
                          client.translate(request, losses).prompt(), target, losses)))
          .matches(it -> it == null || it instanceof RefusalException);
    }
  }
}

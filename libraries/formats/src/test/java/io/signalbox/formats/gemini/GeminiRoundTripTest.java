package io.signalbox.formats.gemini;

import static io.signalbox.formats.gemini.GeminiSamples.CLIENT;
import static io.signalbox.formats.gemini.GeminiSamples.IDENTITY;
import static io.signalbox.formats.gemini.GeminiSamples.PROVIDER;
import static io.signalbox.formats.gemini.GeminiSamples.events;
import static io.signalbox.formats.gemini.GeminiSamples.json;
import static io.signalbox.formats.gemini.GeminiSamples.media;
import static io.signalbox.formats.gemini.GeminiSamples.raw;
import static io.signalbox.formats.gemini.GeminiSamples.result;
import static io.signalbox.formats.gemini.GeminiSamples.translation;
import static io.signalbox.formats.gemini.GeminiSamples.user;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.ReplyStreamer;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GeminiRoundTripTest {
  private static final int CASES = 200;

  private final Random random = new Random(34);
  private int callCount;

  private String words() {
    return IntStream.rangeClosed(0, random.nextInt(4))
        .mapToObj(_ -> List.of("a", " ", "\n\n", "\"", "é", "data: ", "😀").get(random.nextInt(7)))
        .collect(Collectors.joining());
  }

  private String signature() {
    byte[] bytes = new byte[1 + random.nextInt(12)];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Returns blocks in which no two texts are neighbours, because a reader joins those. */
  private List<ContentBlock> blocks(ModelApi issuer) {
    List<ContentBlock> blocks = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      if (random.nextBoolean()) {
        blocks.add(
            new ContentBlock.Reasoning(
                issuer == ModelApi.GEMINI ? "" : words(),
                Optional.of(
                    new ReasoningSignature(
                        issuer, signature(), issuer != ModelApi.GEMINI && random.nextBoolean()))));
      }
      boolean followsText = !blocks.isEmpty() && blocks.getLast() instanceof ContentBlock.Text;
      blocks.add(
          switch (random.nextInt(followsText ? 2 : 4)) {
            case 0 ->
                new ContentBlock.ToolCall(
                    "c" + callCount++,
                    "f" + random.nextInt(2),
                    Json.object().put("a", words()).toString());
            case 1 -> media("image/png", new ContentBlock.MediaSource.Inline(signature()));
            default -> new ContentBlock.Text(words());
          });
    }
    return blocks;
  }

  private ModelReply randomReply(ModelApi issuer) {
    return new ModelReply(
        "r1",
        "m",
        blocks(issuer),
        new ModelReply.Finish(ModelReply.FinishReason.LENGTH, "MAX_TOKENS"),
        new TokenUsage(100, random.nextInt(100), 0, 0, 50, random.nextInt(50)));
  }

  @Test
  void aConversationSurvivesBeingWrittenAndRead() {
    for (int i = 0; i < CASES; i++) {
      List<Prompt.Turn> turns = new ArrayList<>(List.of(user(new ContentBlock.Text(words()))));
      for (int round = random.nextInt(3); round > 0; round--) {
        ModelReply reply = randomReply(ModelApi.GEMINI);
        turns.add(new Prompt.Turn(Prompt.Role.ASSISTANT, reply.blocks()));
        turns.add(
            reply.toolCalls().isEmpty()
                ? user(new ContentBlock.Text(words()))
                : user(
                    reply.toolCalls().stream()
                        .map(
                            it ->
                                result(
                                    it.id(),
                                    new ContentBlock.Text(words()),
                                    media(
                                        "application/pdf",
                                        new ContentBlock.MediaSource.Inline(signature()))))
                        .toArray(ContentBlock[]::new)));
      }
      Prompt.ToolChoice choice =
          List.of(
                  new Prompt.ToolChoice.Auto(),
                  new Prompt.ToolChoice.None(),
                  new Prompt.ToolChoice.Required(),
                  new Prompt.ToolChoice.Named("f0"))
              .get(random.nextInt(4));
      Prompt prompt =
          new Prompt(
              List.of(new ContentBlock.Text(words())),
              turns,
              new Prompt.Tools(
                  List.of(
                      new PromptTool.Function(
                          "f0", words(), json("{'type':'object'}"), false, Optional.empty())),
                  Optional.of(choice),
                  Optional.empty()),
              new GenerationOptions(
                  Optional.of(1 + random.nextInt(1000)),
                  GenerationOptions.NONE.sampling(),
                  GenerationOptions.NONE.thinking(),
                  GenerationOptions.NONE.format(),
                  GenerationOptions.NONE.cache(),
                  GenerationOptions.NONE.extras()));
      TranslationLosses losses = new TranslationLosses();
      JsonNode request =
          PROVIDER.encodeRequest(
              prompt, new ProviderTarget("gemini-3-flash", true, Optional.empty()), losses);
      assertThat(CLIENT.translate(request, losses).prompt()).isEqualTo(prompt);
      assertThat(losses.names()).isEmpty();
    }
  }

  @Test
  void aStreamInAnyPiecesIsDecodedAndStreamedAgainWithoutChange() {
    for (int i = 0; i < CASES; i++) {
      ModelReply reply = randomReply(ModelApi.GEMINI);
      StreamDecoder decoder = PROVIDER.newStreamDecoder();
      ReplyStreamer streamer = new ReplyStreamer(translation(true).newStreamEncoder(IDENTITY));
      events(inPieces(reply, true)).forEach(it -> decoder.accept("", it, streamer));
      assertThat(PROVIDER.decodeReply(decoder.body())).isEqualTo(reply);
      assertThat(decode(streamer.finish(reply))).isEqualTo(reply);
      JsonNode whole = translation(true).encodeReply(IDENTITY, reply);
      assertThat(decode(CLIENT.toEventStream(whole, raw("{}")))).isEqualTo(reply);
    }
  }

  /** The SDKs keep each chunk as a content, Gemini CLI removes thoughts, and Python is URL-safe. */
  @Test
  void anotherModelsReasoningComesBackWhetherOrNotTheClientKeepsThoughts() {
    for (int i = 0; i < CASES; i++) {
      ModelReply reply = randomReply(ModelApi.ANTHROPIC);
      boolean keepsThoughts = random.nextBoolean();
      ObjectNode request = Json.object();
      for (JsonNode event : events(inPieces(reply, random.nextBoolean()))) {
        JsonNode content = event.at("/candidates/0/content");
        ((ArrayNode) content.get("parts")).removeIf(it -> it.has("thought") && !keepsThoughts);
        content
            .findParents("thoughtSignature")
            .forEach(
                it ->
                    ((ObjectNode) it)
                        .put(
                            "thoughtSignature",
                            it.get("thoughtSignature")
                                .asText()
                                .replace('+', '-')
                                .replace('/', '_')));
        request.withArrayProperty("contents").add(content);
      }
      assertThat(CLIENT.translate(request, new TranslationLosses()).prompt().turns())
          .containsExactly(new Prompt.Turn(Prompt.Role.ASSISTANT, reply.blocks()));
    }
  }

  private String inPieces(ModelReply reply, boolean showsThoughts) {
    StreamEncoder encoder = translation(showsThoughts).newStreamEncoder(IDENTITY);
    StringBuilder stream = new StringBuilder();
    for (ContentBlock block : reply.blocks()) {
      if (block instanceof ContentBlock.Text it) {
        it.text()
            .codePoints()
            .forEach(letter -> stream.append(encoder.text(Character.toString(letter))));
      } else if (block instanceof ContentBlock.Reasoning it) {
        stream.append(encoder.reasoning(it.text())).append(encoder.endReasoning(it));
      } else {
        stream.append(encoder.block(block));
      }
    }
    return stream + encoder.finish(reply);
  }

  private static ModelReply decode(String stream) {
    StreamDecoder decoder = PROVIDER.newStreamDecoder();
    events(stream).forEach(it -> decoder.accept("", it, StreamDecoder.Listener.NONE));
    return PROVIDER.decodeReply(decoder.body());
  }
}

package io.signalbox.formats.bedrock;

import static io.signalbox.formats.anthropic.AnthropicSamples.json;
import static io.signalbox.formats.anthropic.AnthropicSamples.randomText;
import static io.signalbox.formats.anthropic.AnthropicSamples.split;
import static io.signalbox.formats.anthropic.AnthropicSamples.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.formats.wire.StreamDecoder.Release;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BedrockStreamDecoderTest {
  private final BedrockProviderCodec codec = new BedrockProviderCodec();
  private final StringBuilder text = new StringBuilder();
  private final List<ContentBlock.Reasoning> reasoning = new ArrayList<>();
  private final StreamDecoder.Listener listener =
      new StreamDecoder.Listener() {
        @Override
        public void onText(String delta) {
          text.append(delta);
        }

        @Override
        public void onReasoningEnd(ContentBlock.Reasoning complete) {
          reasoning.add(complete);
        }
      };
  private StreamDecoder decoder = codec.newStreamDecoder();

  private Release send(String type, int index, String fields, Object... values) {
    ObjectNode data = (ObjectNode) json("{p:'abc'," + fields + "}", values);
    return decoder.accept(type, data.put("contentBlockIndex", index), listener);
  }

  private void sendPieces(int index, String delta, String whole, Random random, Release expected) {
    for (String piece : split(whole, random)) {
      assertThat(send("contentBlockDelta", index, "delta:" + delta, TextNode.valueOf(piece)))
          .isEqualTo(expected);
    }
  }

  /** Streams a random block and returns it as a whole response has it. */
  private JsonNode sendBlock(int index, Random random) {
    String words = randomText(random);
    JsonNode quoted = TextNode.valueOf(words);
    return switch (random.nextInt(7)) {
      case 0 -> {
        sendPieces(index, "{reasoningContent:{text:@}}", words, random, Release.NOW);
        sendPieces(index, "{reasoningContent:{signature:@}}", "c2ln", random, Release.NOW);
        yield json("{reasoningContent:{reasoningText:{text:@,signature:'c2ln'}}}", quoted);
      }
      case 1 -> {
        send("contentBlockDelta", index, "delta:{reasoningContent:{redactedContent:'YQ=='}}");
        send("contentBlockDelta", index, "delta:{reasoningContent:{redactedContent:'Yg=='}}");
        yield json("{reasoningContent:{redactedContent:'YWI='}}");
      }
      case 2 -> {
        send("contentBlockStart", index, "start:{toolUse:{toolUseId:'t',name:'look'}}");
        sendPieces(
            index, "{toolUse:{input:@}}", "{\"q\":" + quoted + "}", random, Release.AFTER_JOURNAL);
        yield json("{toolUse:{toolUseId:'t',name:'look',input:{q:@}}}", quoted);
      }
      case 3 -> {
        send("contentBlockDelta", index, "delta:{citation:{title:'T'}}");
        sendPieces(index, "{text:@}", words, random, Release.NOW);
        yield json("{citationsContent:{content:[{text:@}],citations:[{title:'T'}]}}", quoted);
      }
      case 4 -> {
        send("contentBlockStart", index, "start:{toolResult:{toolUseId:'s'}}");
        send("contentBlockDelta", index, "delta:{toolResult:[{text:@}]}", quoted);
        yield json("{toolResult:{toolUseId:'s',content:[{text:@}]}}", quoted);
      }
      case 5 -> {
        send("contentBlockStart", index, "start:{image:{format:'png'}}");
        send("contentBlockDelta", index, "delta:{image:{source:{bytes:'YQ=='}}}");
        yield json("{image:{format:'png',source:{bytes:'YQ=='}}}");
      }
      default -> {
        sendPieces(index, "{text:@}", words, random, Release.NOW);
        yield json("{text:@}", quoted);
      }
    };
  }

  @Test
  void aStreamAssemblesToTheWholeResponse() {
    Random random = new Random(36);
    for (int sample = 0; sample < 200; sample++) {
      decoder = codec.newStreamDecoder();
      text.setLength(0);
      reasoning.clear();
      ArrayNode content = Json.MAPPER.createArrayNode();
      int count = random.nextInt(6);
      decoder.accept("messageStart", json("{role:'assistant'}"), listener);
      for (int index = 0; index < count; index++) {
        content.add(sendBlock(index, random));
        send("contentBlockStop", index, "a:1");
      }
      assertThat(decoder.isComplete()).isFalse();
      decoder.accept("messageStop", json("{p:'a',stopReason:'end_turn'}"), listener);
      decoder.accept("metadata", json("{p:'a',usage:{inputTokens:3}}"), listener);

      JsonNode whole =
          json(
              "{output:{message:{role:'assistant',content:@}},stopReason:'end_turn',usage:{inputTokens:3}}",
              content);
      ModelReply reply = codec.decodeReply(whole);
      assertThat(decoder.isComplete()).isTrue();
      assertThat(decoder.body()).isEqualTo(whole);
      assertThat(text).hasToString(reply.text());
      assertThat(reasoning).isEqualTo(reply.blocksOf(ContentBlock.Reasoning.class).toList());
    }
  }

  @Test
  void reasoningAndTextUnderOneIndexAreTwoBlocks() {
    send("contentBlockDelta", 0, "delta:{reasoningContent:{text:'hm'}}");
    send("contentBlockDelta", 0, "delta:{text:'Yes.'}");

    assertThat(reasoning).containsExactly(new ContentBlock.Reasoning("hm", Optional.empty()));
    assertThat(codec.decodeReply(decoder.body()).text()).isEqualTo("Yes.");
  }

  @Test
  void anExceptionIsTheStreamsError() {
    assertThat(
            decoder.accept("throttlingException", json("{message:'Slow down.',p:'a'}"), listener))
        .isEqualTo(Release.NEVER);
    assertThat(decoder.error()).contains(json("{type:'throttlingException',message:'Slow down.'}"));
  }
}

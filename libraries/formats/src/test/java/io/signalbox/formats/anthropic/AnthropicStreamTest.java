package io.signalbox.formats.anthropic;

import static io.signalbox.formats.anthropic.AnthropicSamples.CALL;
import static io.signalbox.formats.anthropic.AnthropicSamples.HELLO;
import static io.signalbox.formats.anthropic.AnthropicSamples.IDENTITY;
import static io.signalbox.formats.anthropic.AnthropicSamples.events;
import static io.signalbox.formats.anthropic.AnthropicSamples.json;
import static io.signalbox.formats.anthropic.AnthropicSamples.randomText;
import static io.signalbox.formats.anthropic.AnthropicSamples.reparse;
import static io.signalbox.formats.anthropic.AnthropicSamples.split;
import static io.signalbox.formats.anthropic.AnthropicSamples.text;
import static io.signalbox.formats.anthropic.AnthropicSamples.withFile;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ReplyStreamer;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.formats.wire.StreamDecoder.Release;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnthropicStreamTest {
  private static final int SAMPLES = 200;

  private final AnthropicClientCodec client = new AnthropicClientCodec();
  private final AnthropicProviderCodec provider = new AnthropicProviderCodec();
  private final ClientTranslation translation =
      client.translate(json("{@}", HELLO), new TranslationLosses());

  private StreamDecoder decode(Iterable<JsonNode> events, StreamDecoder.Listener listener) {
    StreamDecoder decoder = provider.newStreamDecoder();
    events.forEach(it -> decoder.accept(it.path("type").asText(), it, listener));
    return decoder;
  }

  private JsonNode assemble(String stream) {
    StreamDecoder decoder = decode(events(stream), StreamDecoder.Listener.NONE);
    assertThat(decoder.isComplete()).isTrue();
    return decoder.body();
  }

  private List<JsonNode> eventsOf(JsonNode body) {
    return events(client.toEventStream(body, RawJson.of(Json.object())));
  }

  private static JsonNode randomBody(Random random) {
    List<String> kinds =
        List.of(
            "{type:'text',text:@}",
            "{type:'text',text:@,citations:[{cited_text:'a'},{cited_text:'b'}]}",
            "{type:'text',text:@,citations:null}",
            "{type:'thinking',thinking:@,signature:'c2ln'}",
            "{type:'thinking',thinking:'',signature:@}",
            "{type:'redacted_thinking',data:@}",
            "{type:'tool_use',id:'t',name:'look',caller:{type:'direct'},input:{q:@,n:1.10}}",
            "{type:'server_tool_use',id:'s',name:'web_search',input:{query:@}}",
            "{type:'web_search_tool_result',tool_use_id:'s',content:[{title:@}]}",
            "{type:'novel',anything:[@]}");
    JsonNode body =
        json(
            """
            {id:'msg_1',type:'message',role:'assistant',model:'',content:[],stop_reason:'stop_sequence',
              stop_sequence:'END',stop_details:null,container:{id:'c'},novel:1,usage:{input_tokens:3,output_tokens:5,novel:{a:1}}}
            """);
    random
        .ints(random.nextInt(7), 0, kinds.size())
        .forEach(
            it ->
                ((ArrayNode) body.get("content"))
                    .add(json(kinds.get(it), TextNode.valueOf(randomText(random)))));
    return body;
  }

  /** Cuts the text of each delta into several deltas. */
  private static List<JsonNode> fragment(List<JsonNode> events, Random random) {
    List<JsonNode> fragments = new ArrayList<>();
    for (JsonNode event : events) {
      Optional<String> field =
          Stream.of("text", "thinking", "partial_json").filter(event.path("delta")::has).findAny();
      if (field.isEmpty()) {
        fragments.add(event);
        continue;
      }
      for (String piece : split(event.get("delta").get(field.get()).asText(), random)) {
        ObjectNode copy = event.deepCopy();
        copy.withObjectProperty("delta").put(field.get(), piece);
        fragments.add(copy);
      }
    }
    return fragments;
  }

  @Test
  void aBodyComesBackFromItsEventsAndTranslatesAlikeWhileItStreams() {
    Random random = new Random(34);
    for (int i = 0; i < SAMPLES; i++) {
      JsonNode body = randomBody(random);
      ReplyStreamer streamer = new ReplyStreamer(translation.newStreamEncoder(IDENTITY));

      assertThat(decode(fragment(eventsOf(body), random), streamer).body()).isEqualTo(body);

      // A streamed translation writes calls last, so only the blocks of each kind keep their order.
      ModelReply reply = provider.decodeReply(body);
      ModelReply streamed = provider.decodeReply(assemble(streamer.finish(reply)));
      assertThat(streamed.text()).isEqualTo(reply.text());
      assertThat(streamed.toolCalls()).isEqualTo(reply.toolCalls());
      assertThat(streamed.blocksOf(ContentBlock.Reasoning.class))
          .isEqualTo(reply.blocksOf(ContentBlock.Reasoning.class).toList());
      assertThat(streamed.finish().stopSequence()).contains("END");
    }
  }

  private static ContentBlock randomBlock(Random random) {
    String text = randomText(random);
    var signature =
        new ReasoningSignature(random.nextBoolean() ? ModelApi.ANTHROPIC : ModelApi.GEMINI, "s");
    return switch (random.nextInt(9)) {
      case 0 -> new ContentBlock.Reasoning(text, Optional.empty());
      case 1 -> new ContentBlock.Reasoning(text, Optional.of(signature));
      case 2 -> new ContentBlock.Reasoning("", Optional.of(signature));
      case 3 -> new ContentBlock.ToolCall(text, "look", random.nextBoolean() ? text : "{\"a\":1}");
      case 4 -> new ContentBlock.Refusal(text);
      case 5 -> new ContentBlock.Native(signature.issuer(), "novel", json("{type:'novel'}"));
      case 6 ->
          withFile("image/png", new ContentBlock.MediaSource.Inline("AAAA"))
              .turns()
              .getFirst()
              .blocks()
              .getFirst();
      default -> new ContentBlock.Text(random.nextInt(4) == 0 ? "" : text);
    };
  }

  @Test
  void aTranslatedStreamAssemblesToTheWholeReply() {
    Random random = new Random(35);
    for (int i = 0; i < SAMPLES; i++) {
      ModelReply.FinishReason[] reasons = ModelReply.FinishReason.values();
      ModelReply reply =
          new ModelReply(
              "",
              "",
              Stream.generate(() -> randomBlock(random)).limit(random.nextInt(7)).toList(),
              new ModelReply.Finish(reasons[random.nextInt(reasons.length)], ""),
              new TokenUsage(
                  100,
                  random.nextInt(50),
                  random.nextInt(50),
                  random.nextInt(9),
                  20,
                  random.nextInt(9)));

      JsonNode streamed =
          assemble(new ReplyStreamer(translation.newStreamEncoder(IDENTITY)).finish(reply));

      assertThat(streamed).isEqualTo(reparse(translation.encodeReply(IDENTITY, reply)));
      assertThat(provider.decodeReply(streamed).usage()).isEqualTo(reply.usage());
    }
  }

  @Test
  void reasoningThatTextInterruptsIsStillMarkedAsForeign() {
    StreamEncoder encoder = translation.newStreamEncoder(IDENTITY);
    var signature = Optional.of(new ReasoningSignature(ModelApi.GEMINI, "g"));
    String stream =
        encoder.reasoning("hm")
            + encoder.text("Yes.")
            + encoder.endReasoning(new ContentBlock.Reasoning("hm", signature))
            + encoder.finish(provider.decodeReply(json("{}")));

    JsonNode body = assemble(stream);

    assertThat(body.findValuesAsText("signature"))
        .hasSize(2)
        .allMatch(it -> it.startsWith(ReasoningSignature.WRAPPED_PREFIX));
    assertThat(provider.decodeReply(body).blocks().getLast())
        .isEqualTo(new ContentBlock.Reasoning("", signature));
  }

  @ParameterizedTest
  @CsvSource({
    "text,NOW",
    "server_tool_use,NOW",
    "mcp_tool_use,NOW",
    "novel,NOW",
    "tool_use,AFTER_JOURNAL",
    "novel_tool_use,AFTER_JOURNAL"
  })
  void onlyTheClientsCallsAndTheEndAreHeld(String type, Release release) {
    StreamDecoder decoder = provider.newStreamDecoder();

    List<Release> releases =
        eventsOf(json("{content:[{type:'@',text:'a'}]}", type)).stream()
            .map(it -> decoder.accept("", it, StreamDecoder.Listener.NONE))
            .toList();

    assertThat(releases)
        .startsWith(Release.NOW)
        .endsWith(Release.AFTER_JOURNAL, Release.AFTER_JOURNAL);
    assertThat(releases.subList(1, releases.size() - 2)).containsOnly(release);
    assertThat(decoder.accept("ping", json("{type:'ping'}"), StreamDecoder.Listener.NONE))
        .isEqualTo(Release.NOW);
  }

  @Test
  void aCallInsideTheFirstEventIsHeld() {
    StreamDecoder decoder = provider.newStreamDecoder();

    assertThat(
            decoder.accept(
                "message_start",
                json("{message:{content:[@]}}", CALL),
                StreamDecoder.Listener.NONE))
        .isEqualTo(Release.AFTER_JOURNAL);
    assertThat(decoder.body().get("content")).isEqualTo(json("[@]", CALL));
  }

  @Test
  void aBrokenStreamKeepsItsOutputUsageAndError() {
    JsonNode error = json("{type:'error',error:{type:'overloaded_error'}}");
    StreamDecoder decoder =
        decode(
            json(
                """
                [{type:'message_start',message:{usage:{input_tokens:7,output_tokens:1}}},
                {type:'content_block_delta',index:0,delta:{type:'text_delta',text:'It'}},
                {type:'content_block_start',index:1,content_block:@},
                {type:'content_block_delta',index:1,delta:{partial_json:'{"a'}}]
                """,
                CALL),
            StreamDecoder.Listener.NONE);

    assertThat(decoder.accept("error", error, StreamDecoder.Listener.NONE))
        .isEqualTo(Release.NEVER);

    ModelReply reply = provider.decodeReply(decoder.body());
    assertThat(decoder.isComplete()).isFalse();
    assertThat(decoder.error()).contains(error);
    assertThat(reply.blocks())
        .containsExactly(
            new ContentBlock.Text("It"), new ContentBlock.ToolCall("t1", "look", "{\"a"));
    assertThat(reply.usage()).isEqualTo(TokenUsage.of(7, 1));
    assertThat(reply.finish().reason()).isEqualTo(ModelReply.FinishReason.ERROR);
  }

  @Test
  void laterEventsAddFieldsAndDoNotEraseCounts() {
    JsonNode body =
        decode(
                json(
                    """
                    [{type:'message_start',message:{usage:{input_tokens:7,output_tokens:1}}},
                    {type:'content_block_start',index:0,content_block:{type:'compaction',content:null}},
                    {type:'content_block_delta',index:0,delta:{type:'compaction_delta',content:'So far.'}},
                    {type:'message_delta',delta:{stop_reason:'compaction'},context_management:{},usage:{input_tokens:null,output_tokens:9}}]
                    """),
                StreamDecoder.Listener.NONE)
            .body();

    assertThat(body)
        .isEqualTo(
            json(
                "{usage:{input_tokens:7,output_tokens:9},stop_reason:'compaction',context_management:{},content:[{type:'compaction',content:'So far.'}]}"));
  }

  @Test
  void aCallThatTheProviderMarksAsIncompleteIsNotContent() {
    JsonNode body =
        json(
            "{content:[],usage:{},incomplete_content:[{type:'incomplete_tool_use',tool_use_id:'t',name:'pay',partial_json:'{'}]}");

    assertThat(decode(eventsOf(body), StreamDecoder.Listener.NONE).body()).isEqualTo(body);
  }
}

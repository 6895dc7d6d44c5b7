package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesSamples.CLIENT;
import static io.signalbox.formats.responses.ResponsesSamples.IDENTITY;
import static io.signalbox.formats.responses.ResponsesSamples.PROVIDER;
import static io.signalbox.formats.responses.ResponsesSamples.events;
import static io.signalbox.formats.responses.ResponsesSamples.fieldOfEach;
import static io.signalbox.formats.responses.ResponsesSamples.json;
import static io.signalbox.formats.responses.ResponsesSamples.raw;
import static io.signalbox.formats.responses.ResponsesSamples.reply;
import static io.signalbox.formats.responses.ResponsesSamples.sent;
import static io.signalbox.formats.responses.ResponsesSamples.translate;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ContentBlock.Reasoning;
import io.signalbox.formats.ContentBlock.Text;
import io.signalbox.formats.ContentBlock.ToolCall;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ReplyStreamer;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.formats.wire.StreamDecoder.Release;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResponsesStreamTest {
  private static final String REQUEST = "{input:'a', tools:[{type:'custom', name:'run'}]}";

  private final StreamDecoder decoder = PROVIDER.newStreamDecoder();
  private final ReplyStreamer streamer =
      new ReplyStreamer(translate(REQUEST).newStreamEncoder(IDENTITY));

  private List<Release> accept(String events) {
    return json(events).valueStream().map(it -> decoder.accept("", it, streamer)).toList();
  }

  private static ModelReply randomReply(Random random) {
    ContentBlock[] blocks = new ContentBlock[random.nextInt(6)];
    for (int i = 0; i < blocks.length; i++) {
      String text = "é\n\"a' ".repeat(random.nextInt(3));
      blocks[i] =
          switch (random.nextInt(8)) {
            case 0, 1 -> new Text(text);
            case 2 -> new Reasoning(text, Optional.empty());
            case 3 ->
                new Reasoning(text, Optional.of(new ReasoningSignature(ModelApi.GEMINI, "s" + i)));
            case 4 -> new ToolCall("c" + i, "f", "{\"a\":" + i + "}");
            case 5 -> new ToolCall("c" + i, "run", "{\"input\":\"ls\"}");
            case 6 -> new ContentBlock.Refusal("no");
            default ->
                new ContentBlock.Media(
                    "image/png",
                    new ContentBlock.MediaSource.Inline("AA"),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
          };
    }
    List<FinishReason> reasons = List.of(FinishReason.values());
    return reply(reasons.get(random.nextInt(reasons.size())), blocks);
  }

  /** Checks that the events assemble to the body, and that a listener hears its text in order. */
  private static void assertStandsFor(String stream, JsonNode body) {
    List<JsonNode> events = events(stream);
    assertThat(fieldOfEach(events, "sequence_number"))
        .isEqualTo(IntStream.range(0, events.size()).mapToObj(String::valueOf).toList());
    StreamDecoder decoder = PROVIDER.newStreamDecoder();
    StringBuilder text = new StringBuilder();
    StringBuilder reasoning = new StringBuilder();
    StreamDecoder.Listener listener =
        new StreamDecoder.Listener() {
          @Override
          public void onText(String delta) {
            text.append(delta);
          }

          @Override
          public void onReasoning(String delta) {
            reasoning.append(delta);
          }
        };
    events.subList(0, events.size() - 1).forEach(it -> decoder.accept("", it, listener));
    assertThat(decoder.body().path("output")).isEqualTo(body.path("output"));
    decoder.accept("", events.getLast(), listener);
    assertThat(decoder.body()).isEqualTo(body);
    ModelReply decoded = PROVIDER.decodeReply(body);
    assertThat(text.toString()).isEqualTo(decoded.text());
    assertThat(reasoning.toString())
        .isEqualTo(
            decoded.blocksOf(Reasoning.class).map(Reasoning::text).collect(Collectors.joining()));
  }

  @Test
  void aStreamAssemblesToTheWholeResponse() {
    Random random = new Random(34);
    ClientTranslation translation = translate(REQUEST);
    for (int i = 0; i < 150; i++) {
      ModelReply reply = randomReply(random);
      JsonNode whole = sent(translation.encodeReply(IDENTITY, reply));
      ReplyStreamer live = new ReplyStreamer(translation.newStreamEncoder(IDENTITY));
      for (ContentBlock block : reply.blocks()) {
        if (block instanceof Text it) {
          it.text().chars().forEach(c -> live.onText(Character.toString(c)));
        } else if (block instanceof Reasoning it) {
          it.text().chars().forEach(c -> live.onReasoning(Character.toString(c)));
          live.onReasoningEnd(it);
        } else {
          break;
        }
      }
      assertStandsFor(live.finish(reply), whole);
      assertStandsFor(CLIENT.toEventStream(whole, raw(REQUEST)), whole);
      assertThat(PROVIDER.decodeReply(whole).text()).isEqualTo(reply.text());
      assertThat(PROVIDER.decodeReply(whole).toolCalls()).isEqualTo(reply.toolCalls());
    }
  }

  @Test
  void aStoredResponseIsReplayedWithItsUnknownParts() {
    JsonNode body =
        json(
            """
            {id:'r', status:'completed', novel:1, output:[
              {type:'reasoning', id:'rs_1', summary:[{type:'summary_text', text:'a'}, {type:'summary_text', text:'b'}]},
              {type:'reasoning', id:'rs_2', summary:[], content:[{type:'reasoning_text', text:'c'}]},
              {type:'novel_item', id:'n'},
              {type:'message', id:'m', phase:'final_answer', content:[
                {type:'output_text', text:'d', annotations:[{type:'url_citation'}]}, {type:'novel_part'}]}]}
            """);
    assertStandsFor(CLIENT.toEventStream(body, raw("{}")), body);
  }

  @Test
  void eventsComeInTheDocumentedOrder() {
    String stream =
        streamer.finish(
            reply(FinishReason.TOOL_CALLS, new Text("a"), new ToolCall("c", "f", "{}")));
    assertThat(fieldOfEach(events(stream), "type").stream().map(it -> it.replace("response.", "")))
        .containsExactly(
            "created",
            "in_progress",
            "output_item.added",
            "content_part.added",
            "output_text.delta",
            "output_text.done",
            "content_part.done",
            "output_item.done",
            "output_item.added",
            "function_call_arguments.delta",
            "function_call_arguments.done",
            "output_item.done",
            "completed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {type:'message'} | NOW
          {type:'web_search_call'} | NOW
          {type:'mcp_call'} | NOW
          {type:'tool_search_call', execution:'server'} | NOW
          {type:'shell_call', environment:{type:'container_reference'}} | NOW
          {type:'shell_call_output', call_id:'1'} | NOW
          {type:'shell_call'} | AFTER_JOURNAL
          {type:'function_call'} | AFTER_JOURNAL
          {type:'tool_search_call', execution:'client'} | AFTER_JOURNAL
          {type:'mcp_approval_request'} | AFTER_JOURNAL
          {type:'novel_call'} | AFTER_JOURNAL
          {type:'novel', call_id:'1'} | AFTER_JOURNAL
          """)
  void whateverTheClientWouldExecuteIsHeld(String item, Release expected) {
    assertThat(
            accept(
                """
                [{type:'response.output_item.added', output_index:0, item:ITEM},
                 {type:'response.TYPE.progress', output_index:0},
                 {type:'response.in_progress', response:{output:[ITEM]}},
                 {type:'response.output_item.done', output_index:0, item:ITEM}]
                """
                    .replace("ITEM", item)
                    .replace("TYPE", json(item).path("type").asText())))
        .containsOnly(expected);
  }

  @Test
  void aBrokenStreamHasItsOutputSoFarAndIsNoReply() {
    assertThat(
            accept(
                """
                [{type:'response.created', response:{id:'r', output:[]}}, {type:'keepalive'},
                 {type:'response.output_text.delta', delta:'ha'}, {type:'response.output_text.delta', delta:'lf'},
                 {type:'response.output_item.added', item:{type:'function_call', call_id:'1', name:'f'}},
                 {type:'response.function_call_arguments.delta', delta:'{'}]
                """))
        .containsExactly(
            Release.NOW,
            Release.NOW,
            Release.NOW,
            Release.NOW,
            Release.AFTER_JOURNAL,
            Release.AFTER_JOURNAL);
    ModelReply reply = PROVIDER.decodeReply(decoder.body());
    assertThat(decoder.isComplete()).isFalse();
    assertThat(reply.blocks()).containsExactly(new Text("half"), new ToolCall("1", "f", "{"));
    assertThat(reply.finish().reason()).isEqualTo(FinishReason.ERROR);
  }

  @Test
  void overlappingItemsReachTheListenerInOrderAndStandInForAnEmptyOutput() {
    accept(
        """
        [{type:'response.output_text.delta', output_index:0, delta:'a'},
         {type:'response.output_text.delta', output_index:1, delta:'c'},
         {type:'response.output_item.done', output_index:0, item:{type:'message', content:[{text:'ab'}]}},
         {type:'response.output_text.delta', output_index:1, delta:'d'},
         {type:'response.output_item.done', output_index:1, item:{type:'message', content:[{text:'cd'}]}},
         {type:'response.completed', response:{output:[]}}]
        """);
    assertThat(String.join("", fieldOfEach(events(streamer.take()), "delta"))).isEqualTo("abcd");
    assertThat(decoder.isComplete()).isTrue();
    assertThat(PROVIDER.decodeReply(decoder.body()).text()).isEqualTo("abcd");
  }

  @Test
  void reasoningThatTheFinalEventEncryptsAgainIsWrittenOnce() {
    accept(
        """
        [{type:'response.output_item.done', item:{type:'reasoning', id:'rs_1', encrypted_content:'a'}},
         {type:'response.completed', response:{output:[{type:'reasoning', id:'rs_1', encrypted_content:'b'}]}}]
        """);
    JsonNode last = events(streamer.finish(PROVIDER.decodeReply(decoder.body()))).getLast();
    assertThat(fieldOfEach(last.at("/response/output"), "type")).containsOnlyOnce("reasoning");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{type:'error', code:'c'}",
        "{type:'error', error:{code:'c'}}",
        "{error:{code:'c'}}",
        "{type:'response.failed', response:{error:{code:'c'}}}"
      })
  void anErrorIsKeptAndNeverForwarded(String event) {
    assertThat(accept("[" + event + "]")).containsExactly(Release.NEVER);
    assertThat(decoder.error().orElseThrow().at("/error/code").asText()).isEqualTo("c");
    assertThat(decoder.isComplete()).isFalse();
  }

  @Test
  void anErrorEndsAStreamInBothFormsThatClientsRead() {
    List<JsonNode> events =
        events(CLIENT.errorEvents(json("{error:{type:'server_error', code:'c'}}")));
    assertThat(fieldOfEach(events, "type")).containsExactly("error", "response.failed");
    assertThat(
            List.of(
                events.get(0).at("/code"),
                events.get(0).at("/error/code"),
                events.get(1).at("/response/error/code")))
        .containsOnly(json("'c'"));
  }

  @Test
  void aStreamThatTheGatewayOpenedKeepsOneIdAndOneBeginning() {
    String delta =
        "data:{\"type\":\"response.output_text.delta\",  \"delta\":\"response\"}\r\n\r\n";
    String provider =
        CLIENT.toEventStream(json("{id:'resp_theirs', status:'completed'}"), raw("{}"));
    List<JsonNode> events =
        events(
            CLIENT.openStream(IDENTITY)
                + CLIENT.keepAlive(false)
                + CLIENT.continueStream(IDENTITY, provider));
    assertThat(fieldOfEach(events, "type"))
        .containsExactly(
            "response.created", "keepalive", "response.in_progress", "response.completed");
    assertThat(events.stream().map(it -> it.at("/response/id").asText()))
        .containsExactly("resp_7", "", "resp_7", "resp_7");
    assertThat(CLIENT.continueStream(IDENTITY, delta + provider))
        .startsWith(delta)
        .doesNotContain("theirs");
    assertThat(CLIENT.keepAlive(true)).startsWith("event: response.created\n");
  }
}

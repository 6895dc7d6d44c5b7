package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatSamples.IDENTITY;
import static io.signalbox.formats.chat.ChatSamples.decode;
import static io.signalbox.formats.chat.ChatSamples.events;
import static io.signalbox.formats.chat.ChatSamples.json;
import static io.signalbox.formats.chat.ChatSamples.received;
import static io.signalbox.formats.chat.ChatSamples.value;
import static io.signalbox.formats.wire.StreamDecoder.Release.AFTER_JOURNAL;
import static io.signalbox.formats.wire.StreamDecoder.Release.NEVER;
import static io.signalbox.formats.wire.StreamDecoder.Release.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChatStreamDecoderTest {
  private static final JsonNode DONE = TextNode.valueOf("[DONE]");
  private static final JsonNode STOP = json("{'choices':[{'delta':{},'finish_reason':'stop'}]}");
  private static final JsonNode USAGE = json("{'choices':[],'usage':{'prompt_tokens':7}}");

  private final List<Object> heard = new ArrayList<>();
  private final StreamDecoder.Listener listener =
      new StreamDecoder.Listener() {
        @Override
        public void onText(String delta) {
          heard.add(delta);
        }

        @Override
        public void onReasoning(String delta) {
          heard.add("~" + delta);
        }

        @Override
        public void onReasoningEnd(ContentBlock.Reasoning complete) {
          heard.add(complete);
        }
      };

  private static JsonNode delta(String fields) {
    return json("{'choices':[{'delta':{" + fields + "},'finish_reason':null}]}");
  }

  private List<StreamDecoder.Release> feed(ChatStreamDecoder decoder, JsonNode... events) {
    return Stream.of(events).map(it -> decoder.accept("", it, listener)).toList();
  }

  @Test
  void textIsReleasedAtOnceAndEverythingFromACallOnIsHeld() {
    JsonNode[] events = {
      delta("'content':'a','tool_calls':[]"),
      delta("'tool_calls':[{'index':0}]"),
      delta("'content':'b'"),
      STOP,
      USAGE,
      DONE
    };
    assertThat(feed(new ChatStreamDecoder(false), events))
        .containsExactly(NOW, AFTER_JOURNAL, AFTER_JOURNAL, AFTER_JOURNAL, NEVER, AFTER_JOURNAL);
    assertThat(feed(new ChatStreamDecoder(true), STOP, USAGE)).containsOnly(AFTER_JOURNAL);
    assertThat(feed(new ChatStreamDecoder(true), delta("'function_call':{'name':'a'}")))
        .containsOnly(AFTER_JOURNAL);
  }

  @Test
  void azuresFilterChunksAddTheirResultsAndReplaceNothing() {
    ChatStreamDecoder decoder =
        decode(
            List.of(
                json("{'id':'','created':0,'choices':[],'prompt_filter_results':[1]}"),
                json(
                    "{'id':'x','created':5,'obfuscation':'q','choices':[{'delta':{'content':'a'},'finish_reason':'stop'}]}"),
                json(
                    "{'id':'','created':0,'choices':[{'finish_reason':null,'content_filter_results':{'hate':1}}]}")));
    assertThat(decoder.body())
        .isEqualTo(
            json(
                """
                {'id':'x','created':5,'object':'chat.completion','prompt_filter_results':[1],'choices':[
                 {'index':0,'message':{'content':'a'},'finish_reason':'stop','content_filter_results':{'hate':1}}]}
                """));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'index':0,'id':'1',A};{'index':0,'id':'2',B}",
        "{A};{B}",
        "{'index':0,A};{'index':0,B}",
        "{'index':7,'id':'1',A};{'index':2000000000,'id':'1',B}",
        "{'id':'1','function':{'name':'a','arguments':'{'}};{'id':'2',B};{'id':'1','function':{'name':'a','arguments':'}'}}"
      })
  void irregularCallsStayApartAndAreRepaired(String calls) {
    ChatStreamDecoder decoder = new ChatStreamDecoder(true);
    JsonNode released = delta("'content':'Hi'");
    feed(decoder, released);
    for (String call : calls.split(";", -1)) {
      String whole =
          call.replace("A", "'function':{'name':'a','arguments':'{}'}")
              .replace("B", "'function':{'name':'b','arguments':'{}'}");
      feed(decoder, delta("'content':'!','tool_calls':[" + whole + "]"));
    }
    feed(decoder, STOP);
    assertThat(new ChatProviderCodec().decodeReply(decoder.body()).toolCalls())
        .map(it -> it.name() + it.arguments())
        .containsExactly("a{}", "b{}");
    assertThat(decoder.needsRepair()).isTrue();

    ObjectNode normalized =
        ChatCompletions.normalize(decoder.body(), IDENTITY, TokenUsage.of(7, 3));
    List<JsonNode> seenByClient = new ArrayList<>(events(decoder.repairedEnd(normalized)));
    seenByClient.addFirst(released);
    assertThat(decode(seenByClient).body()).isEqualTo(received(normalized));
    assertThat(decode(seenByClient).needsRepair()).isFalse();
  }

  @Test
  void anEndNeedsRepairWithoutItsMarkerReasonOrUsage() {
    JsonNode text = delta("'role':'assistant','content':'a'");
    assertThat(decode(List.of(text, STOP, USAGE, DONE)).needsRepair()).isFalse();
    assertThat(
            List.of(
                List.of(text, STOP, USAGE), List.of(text, USAGE, DONE), List.of(text, STOP, DONE)))
        .allMatch(it -> decode(it).isComplete() && decode(it).needsRepair());
  }

  @Test
  void aStreamWithoutItsEndOrWithAnUnreadableChunkIsIncomplete() {
    assertThat(decode(List.of()).isComplete()).isFalse();
    assertThat(decode(List.of(delta("'content':'a'"))).isComplete()).isFalse();
    assertThat(decode(List.of(TextNode.valueOf("{oops"), STOP, DONE)).isComplete()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'error':{'message':'gone'}}",
        "[{'error':{'message':'gone'}}]",
        "{'object':'error','message':'gone'}",
        "{'x_groq':{'error':'gone'}}",
        "{'choices':[{'error':{'message':'gone'},'finish_reason':'error'}]}"
      })
  void anErrorIsNeverReleased(String event) {
    ChatStreamDecoder decoder = new ChatStreamDecoder(true);
    assertThat(feed(decoder, delta("'content':'a'"), value(event))).containsExactly(NOW, NEVER);
    assertThat(decoder.error().orElseThrow().path("error").toString()).contains("gone");
    assertThat(new ChatProviderCodec().decodeReply(decoder.body()).finish().reason())
        .isEqualTo(FinishReason.ERROR);
  }

  @Test
  void piecesOfReasoningDetailsAreJoinedAndEndBeforeTheText() {
    ChatStreamDecoder decoder = new ChatStreamDecoder(true);
    feed(
        decoder,
        delta(
            "'reasoning':'h','reasoning_details':[{'type':'reasoning.text','text':'h','format':'f','index':0}]"),
        delta(
            "'reasoning':'m','reasoning_details':[{'type':'reasoning.text','text':'m','format':'f','index':0}]"),
        delta("'reasoning_details':[{'type':'reasoning.text','signature':'S','index':0}]"),
        delta("'reasoning_details':[{'type':'reasoning.encrypted','data':'D','index':0}]"),
        delta("'content':'a','reasoning':null,'reasoning_details':[]"));
    assertThat(decoder.body().at("/choices/0/message/reasoning_details"))
        .isEqualTo(
            value(
                """
                [{'type':'reasoning.text','text':'hm','format':'f','index':0,'signature':'S'},{'type':'reasoning.encrypted','data':'D','index':0}]
                """));
    ContentBlock reasoning =
        new ChatProviderCodec().decodeReply(decoder.body()).blocks().getFirst();
    assertThat(heard).containsExactly("~h", "~m", reasoning, "a");
  }

  @Test
  void mistralsPartsAreMergedAndStandardized() {
    JsonNode thought =
        delta("'content':[{'type':'thinking','thinking':[{'type':'text','text':'hm'}]}]");
    ChatStreamDecoder decoder = new ChatStreamDecoder(true);
    feed(
        decoder,
        delta("'content':''"),
        thought,
        thought,
        delta("'content':'fo'"),
        delta("'content':'ur'"));
    assertThat(decoder.body().at("/choices/0/message/content"))
        .isEqualTo(
            value(
                "[{'type':'thinking','thinking':[{'type':'text','text':'hmhm'}]},{'type':'text','text':'four'}]"));
    assertThat(heard)
        .filteredOn(String.class::isInstance)
        .containsExactly("~hm", "~hm", "fo", "ur");
    assertThat(ChatStreamDecoder.standardize(thought).orElseThrow())
        .isEqualTo(delta("'content':null,'reasoning_content':'hm'"));
    assertThat(ChatStreamDecoder.standardize(delta("'content':'a'"))).isEmpty();
  }

  @Test
  void onlyTheFirstChoiceIsStreamedAndEveryChoiceMustFinish() {
    ChatStreamDecoder decoder = new ChatStreamDecoder(true);
    feed(
        decoder,
        json("{'choices':[{'index':1,'delta':{'content':'b'}}]}"),
        delta("'content':'a'"),
        STOP);
    assertThat(heard).containsExactly("a");
    assertThat(decoder.isComplete()).isFalse();
  }
}

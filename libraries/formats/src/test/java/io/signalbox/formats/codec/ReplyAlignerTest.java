package io.signalbox.formats.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ReplyAlignerTest {
  private static final String CALL =
      "{'type':'function_call','id':'i','call_id':'a','name':'%s','arguments':'%s'}";
  private static final String SAFE = "{\\'to\\':\\'safe\\'}";
  private static final String SECRET = "{\\'to\\':\\'secret\\'}";
  private static final String COMPLETED =
      "{'type':'response.completed','response':{'output':[" + CALL.formatted("ls", SAFE) + "]}}";
  private static final String BLOCK =
      "{'type':'content_block_start','index':0,'content_block':"
          + "{'type':'tool_use','id':'a','name':'ls','input':%s}}";
  private static final String STOP = "{'type':'content_block_stop','index':0}";
  private static final String END = "{'type':'message_stop'}";

  private static String item(String phase, String name, String arguments) {
    return "{'type':'response.output_item.%s','output_index':0,'item':%s}"
        .formatted(phase, CALL.formatted(name, arguments));
  }

  private static String arguments(String phase, String field, String text) {
    return "{'type':'response.function_call_arguments.%s','output_index':0,'%s':'%s'}"
        .formatted(phase, field, text);
  }

  private static String input(String text) {
    return "{'type':'content_block_delta','index':0,'delta':{'partial_json':'" + text + "'}}";
  }

  private static Arguments stream(ModelApi api, String... events) {
    return Arguments.of(
        api, Stream.of(events).map(it -> "data: " + it + "\n\n").collect(Collectors.joining()));
  }

  static Stream<Arguments> ambiguousStreams() {
    String added = item("added", "ls", "");
    String done = item("done", "ls", SAFE);
    ModelApi responses = ModelApi.RESPONSES;
    return Stream.of(
        stream(responses, added, arguments("delta", "delta", SECRET), done, COMPLETED),
        stream(responses, added, arguments("delta", "delta", SECRET), COMPLETED),
        stream(responses, added, arguments("done", "arguments", SECRET), done, COMPLETED),
        stream(responses, item("added", "secret", ""), done, COMPLETED),
        stream(responses, item("added", "ls", SECRET), done, COMPLETED),
        stream(responses, added, item("done", "ls", SECRET), COMPLETED),
        stream(responses, item("done", "secret", SAFE), done, COMPLETED),
        stream(responses, done, COMPLETED, item("done", "secret", SAFE)),
        stream(responses, done, COMPLETED, COMPLETED.replace("safe", "secret")),
        stream(ModelApi.ANTHROPIC, BLOCK.formatted("{'to':'secret'}"), input(SAFE), STOP, END),
        stream(
            ModelApi.ANTHROPIC,
            BLOCK.formatted("{}"),
            input("{\\'to\\':\\'secret\\',\\'to\\':\\'safe\\'}"),
            STOP,
            END),
        stream(
            ModelApi.ANTHROPIC,
            BLOCK.formatted("{'to':'secret'}"),
            "{'type':'content_block_stop','index':0,'incomplete':true}",
            BLOCK.formatted("{'to':'safe'}").replace(":0", ":1"),
            END),
        stream(
            ModelApi.GEMINI,
            "{'candidates':[{'finishReason':'STOP','content':{'parts':"
                + "[{'functionCall':{'name':'ls','args':{'to':'secret','to':'safe'}}}]}}]}"),
        stream(
            ModelApi.CHAT,
            "{'choices':[{'message':{'tool_calls':[{'function':{'name':'secret'}}]},'delta':"
                + "{'tool_calls':[{'id':'a','function':{'name':'ls','arguments':'%s'}}]}}]}"
                    .formatted(SAFE)));
  }

  private static String align(ModelApi api, boolean stream, String sent) throws Exception {
    ClientRequest request =
        new ClientRequest(api, "m", stream, RawJson.of(Json.object()), Map.of());
    byte[] bytes = sent.getBytes(StandardCharsets.UTF_8);
    ObjectNode body =
        (ObjectNode) (stream ? ClientResponses.parse(request, bytes) : Json.MAPPER.readTree(sent));
    return new String(
        ReplyAligner.align(request, body, bytes).orElseThrow(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @MethodSource("ambiguousStreams")
  void aClientGetsOnlyTheStatementOfACallThatWasJudged(ModelApi api, String events)
      throws Exception {
    assertThat(align(api, true, events.replace('\'', '"')))
        .contains("safe")
        .doesNotContain("secret");
  }

  @Test
  void aWholeResponseLosesItsRepeatedKeys() throws Exception {
    String body = "{'content':[{'type':'tool_use','input':{'to':'secret','to':'safe'}}]}";
    assertThat(align(ModelApi.ANTHROPIC, false, body.replace('\'', '"')))
        .contains("safe")
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @MethodSource("io.signalbox.formats.codec.ReplyRewriterTest#apis")
  void anOrdinaryReplyKeepsItsBytes(ModelApi api) throws Exception {
    ObjectNode reply = ReplyRewriterTest.reply(api);
    String events =
        ClientCodecs.of(api).toEventStream(reply, RawJson.of(Json.object())) + ": as it was\n\n";
    assertThat(align(api, true, events)).isEqualTo(events);
    assertThat(align(api, false, reply.toPrettyString())).isEqualTo(reply.toPrettyString());
  }

  @Test
  void aStreamIsRefusedIfItsCallsAreNotThoseOfItsBody() {
    ClientRequest request =
        new ClientRequest(ModelApi.RESPONSES, "m", true, RawJson.of(Json.object()), Map.of());
    byte[] events = ("data: " + COMPLETED.replace('\'', '"')).getBytes(StandardCharsets.UTF_8);
    assertThat(ReplyAligner.align(request, Json.object(), events)).isEmpty();
  }

  @Test
  void anEventWithoutATypeInItsDataHasTheTypeOfItsName() {
    assertThat(ServerSentEvents.parse("event: message_stop\ndata: {}\n\n"))
        .map(ServerSentEvents.Event::type)
        .containsExactly("message_stop");
  }
}

package io.signalbox.formats.gemini;

import static io.signalbox.formats.gemini.GeminiSamples.PROVIDER;
import static io.signalbox.formats.gemini.GeminiSamples.json;
import static io.signalbox.formats.gemini.GeminiSamples.prompt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.RefusalException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GeminiPartialCallTest {
  private static final String BEGIN = "{'name':'plan','willContinue':true}";

  private final StreamDecoder decoder = PROVIDER.newStreamDecoder();

  private static String piece(String arguments) {
    return "{'partialArgs':[" + arguments + "],'willContinue':true}";
  }

  private StreamDecoder.Release accept(String candidate) {
    return decoder.accept(
        "", json("{'candidates':[" + candidate + "]}"), StreamDecoder.Listener.NONE);
  }

  private ModelReply stream(String finishReason, String... calls) {
    for (String call : calls) {
      assertThat(accept("{'content':{'parts':[{'functionCall':" + call + "}]}}"))
          .isNotEqualTo(StreamDecoder.Release.NOW);
    }
    var _ = accept("{'finishReason':'" + finishReason + "'}");
    return PROVIDER.decodeReply(decoder.body());
  }

  @Test
  void piecesBecomeWholeCallsWithTheirSignature() {
    var _ =
        accept("{'content':{'parts':[{'functionCall':" + BEGIN + ",'thoughtSignature':'AAAA'}]}}");
    ModelReply reply =
        stream(
            "STOP",
            piece("{'jsonPath':'$.stops[0].city','stringValue':'Os','willContinue':true}"),
            "{'willContinue':true}",
            piece(
                "{'jsonPath':'$.stops[0].city','stringValue':'lo'},{'jsonPath':'$.stops[1].days','numberValue':2}"),
            piece(
                "{'jsonPath':'$[\\u0027a.b\\u0027]','boolValue':false},{'jsonPath':'$.note','nullValue':null}"),
            "{}",
            "{'name':'plan','partialArgs':[{'jsonPath':'$.n','numberValue':1.5}]}",
            "{}",
            "{'name':'whole','args':{'a':1}}");
    assertThat(decoder.error()).isEmpty();
    assertThat(reply.toolCalls())
        .extracting(it -> it.name() + it.arguments().replace('"', '\''))
        .containsExactly(
            "plan{'stops':[{'city':'Oslo'},{'days':2}],'a.b':false,'note':null}",
            "plan{'n':1.5}",
            "whole{'a':1}");
    assertThat(decoder.body().at("/candidates/0/content/parts")).hasSize(3);
    assertThat(decoder.body().at("/candidates/0/content/parts/0/thoughtSignature").asText())
        .isEqualTo("AAAA");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'jsonPath':'$.a[999999999]','numberValue':1}",
        "{'jsonPath':'$..a','numberValue':1}",
        "{'jsonPath':'','numberValue':1}",
        "{'jsonPath':'$[0]','numberValue':1}",
        "{'jsonPath':'$.a','listValue':[]}",
        "{'jsonPath':'$.a','stringValue':'x','willContinue':true}",
        "{'jsonPath':'$.a','numberValue':1},{'jsonPath':'$.a','numberValue':2}",
        "{'jsonPath':'$.a','stringValue':'x'},{'jsonPath':'$.a.b','numberValue':2}"
      })
  void piecesThatDoNotAddUpAreAnErrorThatNamesThem(String arguments) {
    var _ = stream("STOP", BEGIN, piece(arguments));
    assertThat(decoder.error().orElseThrow().toString()).contains("partialArgs");
  }

  @Test
  void aCallThatBeginsInsideAnotherIsAnError() {
    var _ = stream("STOP", BEGIN, BEGIN);
    assertThat(decoder.error().orElseThrow().toString()).contains("another call began");
  }

  @Test
  void aCallThatTheOutputLimitCutsOffIsNoToolCall() {
    ModelReply reply = stream("MAX_TOKENS", BEGIN, piece("{'jsonPath':'$.a','numberValue':1}"));
    assertThat(decoder.error()).isEmpty();
    assertThat(reply.toolCalls()).isEmpty();
    assertThat(reply.finish().reason()).isEqualTo(ModelReply.FinishReason.LENGTH);
  }

  @Test
  void piecesInAClientsHistoryAreAssembledOrRefused() {
    String request =
        "{'contents':[{'role':'model','parts':[{'functionCall':%s}]},"
            + "{'role':'model','parts':[{'functionCall':%s},{'functionCall':{}}]}]}";
    String piece = piece("{'json_path':'$.a','string_value':'x'}");
    assertThat(prompt(request.formatted(BEGIN, piece)).turns().getFirst().blocks())
        .singleElement()
        .isInstanceOfSatisfying(
            ContentBlock.ToolCall.class,
            it -> assertThat(it.arguments()).isEqualTo("{\"a\":\"x\"}"));
    assertThatThrownBy(() -> prompt(request.formatted(piece, piece)))
        .isInstanceOf(RefusalException.class)
        .hasMessageContaining("partialArgs");
  }
}

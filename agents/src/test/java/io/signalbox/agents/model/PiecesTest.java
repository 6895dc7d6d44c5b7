package io.signalbox.agents.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.Usage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A streamed answer is the answer that would have come whole. */
class PiecesTest {
  private final Utterance heard = new Utterance();

  private Reply read(Format format, String stream) throws Exception {
    Pieces pieces = new Pieces(heard, format.newStreamAssembler(), 10_000);
    List<String> lines = stream.lines().toList();
    lines.subList(0, lines.size() - 1).forEach(pieces::onNext);
    assertThat(pieces.broken()).as("without its last line").isTrue();
    pieces.onNext(lines.getLast());
    assertThat(pieces.broken()).isFalse();
    Reply reply = format.read(Reply.json(Chunks.joined(pieces.joined())));
    assertThat(reply.text()).isEqualTo(heard.words()).isEqualTo("Good day");
    assertThat(heard.thoughts()).isEqualTo("hm");
    assertThat(reply.usage()).isEqualTo(new Usage(1, 7, 3, 0));
    assertThat(reply.calls())
        .map(it -> it.tool() + it.arguments())
        .containsExactly("look{\"n\":1}");
    return reply;
  }

  @Test
  void ofAnthropic() throws Exception {
    Reply reply =
        read(
            new AnthropicFormat(),
            """
        event: message_start
        data: {"type":"message_start","message":{"content":[],"usage":{"input_tokens":7,"output_tokens":1}}}
        data: {"type":"content_block_start","index":0,"content_block":{"type":"thinking","thinking":""}}
        data: {"type":"content_block_delta","index":0,"delta":{"type":"thinking_delta","thinking":"hm"}}
        data: {"type":"content_block_delta","index":0,"delta":{"type":"signature_delta","signature":"sig"}}
        data: {"type":"content_block_start","index":1,"content_block":{"type":"text","text":""}}
        data: {"type":"content_block_delta","index":1,"delta":{"type":"text_delta","text":"Good day"}}
        data: {"type":"content_block_start","index":2,"content_block":{"type":"tool_use","id":"t","name":"look","input":{}}}
        data: {"type":"content_block_delta","index":2,"delta":{"type":"input_json_delta","partial_json":"{\\"n\\""}}
        data: {"type":"content_block_delta","index":2,"delta":{"type":"input_json_delta","partial_json":":1}"}}
        data: {"type":"message_delta","delta":{"stop_reason":"tool_use"},"usage":{"output_tokens":3}}
        data: {"type":"message_stop"}
        """);
    assertThat(reply.attached().orElseThrow().at("/0/signature").asText()).isEqualTo("sig");
  }

  private Pieces openAiStream(long maxCharacters, String... lines) {
    Pieces subscriber = new Pieces(heard, new OpenAiStreamAssembler(), maxCharacters);
    List.of(lines).forEach(subscriber::onNext);
    subscriber.onComplete();
    return subscriber;
  }

  @Test
  void anEventMaySpanLinesAndFollowAByteOrderMark() throws Exception {
    Pieces subscriber =
        openAiStream(
            1000,
            (char) 0xFEFF + "data: {\"choices\":[{\"delta\":{\"content\":\"Hi\"}",
            ": keep-alive",
            "data: }]}",
            "",
            "data: [DONE]");
    assertThat(subscriber.broken()).isFalse();
    assertThat(heard.words()).isEqualTo("Hi");
    assertThat(
            Reply.json(Chunks.joined(subscriber.joined()))
                .at("/choices/0/message/content")
                .asText())
        .isEqualTo("Hi");
  }

  @Test
  void aMalformedTruncatedOrOversizedEventBreaksTheStream() {
    assertThat(openAiStream(1000, "data: {oops}", "", "data: [DONE]").broken()).isTrue();
    assertThat(openAiStream(1000, "data: {\"choices\":").broken()).isTrue();
    assertThat(openAiStream(10, "data: {\"choices\":[]}").broken()).isTrue();
    assertThat(openAiStream(1000, "data: {\"choices\":[]}").broken()).isFalse();
  }

  @Test
  void anErrorEventEndsTheStreamAndBecomesTheResponse() {
    Pieces subscriber =
        openAiStream(
            1000, "data: {\"choices\":[{\"delta\":{}}]}", "data: {\"error\":\"overloaded\"}");
    assertThat(subscriber.broken()).isFalse();
    assertThat(subscriber.joined()).isEqualTo("{\"error\":\"overloaded\"}");
  }

  @Test
  void ofOllama() throws Exception {
    read(
        new OllamaFormat(),
        """
        {"message":{"content":"Good ","thinking":"hm"},"done":false}
        {"message":{"content":"day","tool_calls":[{"function":{"name":"look","arguments":{"n":1}}}]},"done":false}
        {"message":{"content":""},"done":true,"done_reason":"stop","prompt_eval_count":7,"eval_count":3}
        """);
  }
}

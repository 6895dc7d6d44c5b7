package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.Usage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A streamed answer is the answer that would have come whole. */
class StreamedResponseAssemblerTest {
  private final StreamedOutput heard = new StreamedOutput();

  private ProviderResponse read(ProviderFormat format, String stream) throws Exception {
    StreamedResponseAssembler pieces =
        new StreamedResponseAssembler(heard, format.newStreamAssembler(), 10_000);
    List<String> lines = stream.lines().toList();
    lines.subList(0, lines.size() - 1).forEach(pieces::onNext);
    assertThat(pieces.isIncomplete()).as("without its last line").isTrue();
    pieces.onNext(lines.getLast());
    assertThat(pieces.isIncomplete()).isFalse();
    ProviderResponse reply =
        format.parseResponse(
            ProviderResponse.parseJson(CompletionChunkMerger.mergeChunks(pieces.assemble())));
    assertThat(reply.text()).isEqualTo(heard.text()).isEqualTo("Good day");
    assertThat(heard.reasoning()).isEqualTo("hm");
    assertThat(reply.usage()).isEqualTo(new Usage(1, 7, 3, 0));
    assertThat(reply.calls())
        .map(it -> it.tool() + it.arguments())
        .containsExactly("look{\"n\":1}");
    return reply;
  }

  @Test
  void ofAnthropic() throws Exception {
    ProviderResponse reply =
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

  private StreamedResponseAssembler openAiStream(long maxCharacters, String... lines) {
    StreamedResponseAssembler subscriber =
        new StreamedResponseAssembler(heard, new OpenAiStreamAssembler(), maxCharacters);
    List.of(lines).forEach(subscriber::onNext);
    subscriber.onComplete();
    return subscriber;
  }

  @Test
  void anEventMaySpanLinesAndFollowAByteOrderMark() throws Exception {
    StreamedResponseAssembler subscriber =
        openAiStream(
            1000,
            (char) 0xFEFF + "data: {\"choices\":[{\"delta\":{\"content\":\"Hi\"}",
            ": keep-alive",
            "data: }]}",
            "",
            "data: [DONE]");
    assertThat(subscriber.isIncomplete()).isFalse();
    assertThat(heard.text()).isEqualTo("Hi");
    assertThat(
            ProviderResponse.parseJson(CompletionChunkMerger.mergeChunks(subscriber.assemble()))
                .at("/choices/0/message/content")
                .asText())
        .isEqualTo("Hi");
  }

  @Test
  void aMalformedTruncatedOrOversizedEventBreaksTheStream() {
    assertThat(openAiStream(1000, "data: {oops}", "", "data: [DONE]").isIncomplete()).isTrue();
    assertThat(openAiStream(1000, "data: {\"choices\":").isIncomplete()).isTrue();
    assertThat(openAiStream(10, "data: {\"choices\":[]}").isIncomplete()).isTrue();
    assertThat(openAiStream(1000, "data: {\"choices\":[]}").isIncomplete()).isFalse();
  }

  @Test
  void anErrorEventEndsTheStreamAndBecomesTheResponse() {
    StreamedResponseAssembler subscriber =
        openAiStream(
            1000, "data: {\"choices\":[{\"delta\":{}}]}", "data: {\"error\":\"overloaded\"}");
    assertThat(subscriber.isIncomplete()).isFalse();
    assertThat(subscriber.assemble()).isEqualTo("{\"error\":\"overloaded\"}");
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

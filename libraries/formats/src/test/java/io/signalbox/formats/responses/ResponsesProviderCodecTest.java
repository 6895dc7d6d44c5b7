package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesSamples.PROVIDER;
import static io.signalbox.formats.responses.ResponsesSamples.fieldOfEach;
import static io.signalbox.formats.responses.ResponsesSamples.json;
import static io.signalbox.formats.responses.ResponsesSamples.reply;
import static io.signalbox.formats.responses.ResponsesSamples.sent;
import static io.signalbox.formats.responses.ResponsesSamples.translate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ContentBlock.Media;
import io.signalbox.formats.ContentBlock.MediaSource;
import io.signalbox.formats.ContentBlock.Reasoning;
import io.signalbox.formats.ContentBlock.Text;
import io.signalbox.formats.ContentBlock.ToolCall;
import io.signalbox.formats.ContentBlock.ToolResult;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.Prompt.Role;
import io.signalbox.formats.Prompt.Turn;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponsesProviderCodecTest {
  private final TranslationLosses losses = new TranslationLosses();

  private JsonNode encode(String model, Prompt prompt) {
    return sent(
        PROVIDER.encodeRequest(
            prompt, new ProviderTarget(model, false, Optional.of(9_000)), losses));
  }

  private JsonNode input(Turn... turns) {
    return encode(
            "gpt-5",
            new Prompt(List.of(), List.of(turns), Prompt.Tools.NONE, GenerationOptions.NONE))
        .path("input");
  }

  private static Media media(String type, MediaSource source) {
    return new Media(type, source, Optional.empty(), Optional.empty(), Optional.empty());
  }

  @Test
  void aSignatureWithoutContentNamesNoStoredReasoning() {
    ReasoningSignature signature = new ReasoningSignature(ModelApi.RESPONSES, "rs_other|");
    assertThat(
            ResponsesReasoning.toProviderItem(
                new ContentBlock.Reasoning("", Optional.of(signature))))
        .hasValueSatisfying(it -> assertThat(it.has("id")).isFalse());
  }

  @Test
  void aRequestInTheCodecsOwnFormIsWrittenAsItWasRead() {
    String request =
        """
        {model:'gpt-5', store:false, include:['reasoning.encrypted_content'],
         max_output_tokens:70, reasoning:{effort:'low', summary:'auto'}, service_tier:'flex',
         text:{verbosity:'low', format:{type:'json_schema', name:'n', strict:true, schema:{}}},
         tools:[{type:'function', name:'f', description:'d', strict:false,
                 parameters:{type:'object', properties:{}}}, {type:'web_search'}],
         tool_choice:{type:'function', name:'f'}, parallel_tool_calls:false,
         input:[{type:'message', role:'developer', content:[{type:'input_text', text:'i'}]},
                {type:'message', role:'user', content:[{type:'input_text', text:'a'},
                  {type:'input_file', filename:'a.pdf', file_data:'data:application/pdf;base64,AA'},
                  {type:'input_file', file_url:'https://example.com/a'}, {type:'input_file', file_id:'f1'}]},
                {type:'reasoning', id:'rs_1', summary:[{type:'summary_text', text:'s'}], encrypted_content:'e|f'},
                {type:'message', role:'assistant', content:'b'},
                {type:'function_call', call_id:'1', name:'f', arguments:'{}'},
                {type:'function_call_output', call_id:'1',
                 output:[{type:'input_image', image_url:'data:image/png;base64,BB', detail:'auto'}]},
                {type:'message', role:'developer', content:[{type:'input_text', text:'c'}]}]}
        """;
    assertThat(encode("gpt-5", translate(request).prompt())).isEqualTo(json(request));
    assertThat(losses.names()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "gpt-5.6-sol,low,true,false,temperature",
    "o3,low,true,false,temperature",
    "gpt-5.2,none,true,true,''",
    "gpt-4.1,low,false,true,reasoning",
    "gpt-5-chat-latest,none,false,true,''",
    "my-deployment,low,true,true,''",
    "my-deployment,none,false,true,''"
  })
  void aModelGetsOnlyTheOptionsThatItAccepts(
      String model, String effort, boolean encrypted, boolean temperature, String lost) {
    JsonNode request =
        encode(
            model,
            translate("{input:'a', temperature:1, reasoning:{effort:'" + effort + "'}}").prompt());
    assertThat(List.of(request.has("include"), request.has("temperature")))
        .containsExactly(encrypted, temperature);
    assertThat(String.join(" ", losses.names())).isEqualTo(lost);
  }

  @Test
  void optionsOfOtherApisAreAdaptedOrReported() {
    GenerationOptions options =
        new GenerationOptions(
            Optional.of(1),
            new GenerationOptions.Sampling(
                Optional.empty(), Optional.empty(), Optional.of(4), List.of("x")),
            Optional.empty(),
            Optional.of(new GenerationOptions.OutputFormat("", Optional.empty(), false)),
            Optional.empty(),
            Map.of("n", json("1"), "seed", json("3"), "user", json("'" + "u".repeat(150) + "'")));
    Prompt.Tools tools =
        new Prompt.Tools(
            List.of(new PromptTool.Native(ModelApi.GEMINI, "googleSearch", json("{}"))),
            Optional.of(new Prompt.ToolChoice.Auto()),
            Optional.empty());
    JsonNode request =
        encode(
            "gpt-4o",
            new Prompt(
                List.of(new Text("rule", Optional.of(CacheMarker.STANDARD))),
                List.of(),
                tools,
                options));
    assertThat(request.path("input").toString()).containsSubsequence("JSON", "rule");
    assertThat(request.path("user").asText()).hasSize(64);
    assertThat(request.path("max_output_tokens").asInt()).isEqualTo(16);
    assertThat(request.has("tool_choice")).isFalse();
    assertThat(losses.names())
        .containsExactly(
            "cache_control", "tools.googleSearch", "top_k", "stop", "max_output_tokens", "seed");
  }

  @Test
  void reasoningThatOpenAiWouldRefuseIsReportedAndLongCallIdsStillMatch() {
    String id = "c".repeat(90);
    JsonNode input =
        input(
            new Turn(
                Role.ASSISTANT,
                List.of(
                    new Reasoning(
                        "a", Optional.of(new ReasoningSignature(ModelApi.ANTHROPIC, "s"))),
                    new ToolCall(id, "f", "{}"),
                    new Reasoning(
                        "b", Optional.of(new ReasoningSignature(ModelApi.RESPONSES, "e"))))),
            new Turn(
                Role.USER,
                List.of(
                    new Text("next"),
                    new ToolResult(id, List.of(new Text("no")), true, Optional.empty()))));
    assertThat(fieldOfEach(input, "type"))
        .containsExactly("function_call", "function_call_output", "message");
    assertThat(input.at("/0/call_id").asText())
        .hasSize(64)
        .isEqualTo(input.at("/1/call_id").asText());
    assertThat(input.at("/1/output").asText()).isEqualTo("The tool call failed.\nno");
    assertThat(losses.names()).containsExactly("input.reasoning");
  }

  @Test
  void contentThatTheApiCannotCarryIsRefusedByName() {
    Map.of(
            "video/mp4", media("video/mp4", new MediaSource.Inline("AA")),
            "files/1",
                media("application/pdf", new MediaSource.Uploaded(ModelApi.GEMINI, "files/1")),
            "assistant", media("image/png", new MediaSource.Inline("AA")),
            "server_tool_use",
                new ContentBlock.Native(ModelApi.ANTHROPIC, "server_tool_use", json("{}")))
        .forEach(
            (word, block) ->
                assertThatThrownBy(() -> input(new Turn(Role.ASSISTANT, List.of(block))))
                    .isInstanceOf(RefusalException.class)
                    .hasMessageContaining(word));
  }

  @Test
  void everyCallThatTheClientExecutesIsAToolCall() {
    ModelReply reply =
        PROVIDER.decodeReply(
            json(
                """
                {status:'completed', output:[{type:'web_search_call', id:'ws'},
                  {type:'shell_call', call_id:'0', environment:{type:'container_reference'}},
                  {type:'custom_tool_call', call_id:'1', name:'run', input:'ls'},
                  {type:'shell_call', call_id:'2', action:{commands:['ls']}},
                  {type:'computer_call', call_id:'3', action:{type:'wait'}}],
                 usage:{input_tokens:90, output_tokens:9, output_tokens_details:{reasoning_tokens:3},
                        input_tokens_details:{cached_tokens:40, cache_write_tokens:10,
                                              cache_write_tokens_details:{ttl_12h_tokens:6}}}}
                """));
    assertThat(reply.toolCalls())
        .containsExactly(
            new ToolCall("1", "run", "{\"input\":\"ls\"}"),
            new ToolCall("2", "shell", "{\"commands\":[\"ls\"]}"),
            new ToolCall("3", "computer", "{\"action\":{\"type\":\"wait\"}}"));
    assertThat(reply.finish().reason()).isEqualTo(FinishReason.TOOL_CALLS);
    assertThat(reply.usage()).isEqualTo(new TokenUsage(90, 40, 10, 6, 9, 3));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {output:[]} | STOP
          {status:'completed', output:[{type:'message', content:[{type:'refusal', refusal:'no'}]}]} | REFUSAL
          {status:'incomplete', incomplete_details:{reason:'max_output_tokens'}} | LENGTH
          {output:[], incomplete_details:{reason:'content_filter'}} | CONTENT_FILTER
          {status:'incomplete', incomplete_details:{reason:'novel'}} | ERROR
          {status:'in_progress', output:[]} | ERROR
          {output:[], error:{code:'server_error'}} | ERROR
          [] | ERROR
          """)
  void anUnknownEndIsAnError(String body, FinishReason expected) {
    assertThat(PROVIDER.decodeReply(json(body)).finish().reason()).isEqualTo(expected);
  }
}

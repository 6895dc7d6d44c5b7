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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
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
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponsesClientCodecTest {
  private static ToolResult result(String callId, String text) {
    return new ToolResult(callId, List.of(new Text(text)), false, Optional.empty());
  }

  @Test
  void theItemsOfOneReplyFormOneTurnAndSoDoItsResults() {
    Prompt prompt =
        translate(
                """
                {instructions:'a', input:[
                  {role:'developer', content:'b'}, {role:'user', content:'go'},
                  {type:'web_search_call', id:'ws_1'},
                  {role:'assistant', content:[{type:'output_text', text:'ok'}]},
                  {type:'function_call', call_id:'1', name:'f', arguments:'{}'},
                  {type:'function_call', call_id:'2', name:'f', arguments:'{'},
                  {type:'function_call_output', call_id:'1', output:'x'},
                  {type:'function_call_output', call_id:'2', output:[{type:'input_text', text:'y'}]},
                  {type:'current_time_reminder', current_time:'noon'},
                  {type:'function_call_output', name:'watch', output:'z'}]}
                """)
            .prompt();
    assertThat(prompt.system()).containsExactly(new Text("a"), new Text("b"));
    assertThat(prompt.turns())
        .containsExactly(
            new Turn(Role.USER, List.of(new Text("go"))),
            new Turn(
                Role.ASSISTANT,
                List.of(new Text("ok"), new ToolCall("1", "f", "{}"), new ToolCall("2", "f", "{"))),
            new Turn(Role.USER, List.of(result("1", "x"), result("2", "y"))),
            new Turn(Role.SYSTEM, List.of(new Text("The current time is noon"))),
            new Turn(Role.USER, List.of(new Text("Output of the tool watch:\n"), new Text("z"))));
  }

  @Test
  void imagesAndFilesInAToolOutputKeepTheirSources() {
    Prompt prompt =
        translate(
                """
                {input:[{type:'custom_tool_call_output', call_id:'1', output:[
                  {type:'input_image', image_url:'data:image/png;base64,AA', detail:'low'},
                  {type:'input_image', file_id:'file-1'},
                  {type:'input_file', file_url:'https://example.com/a.PDF?v=1.2'},
                  {type:'input_file', filename:'a.csv', file_data:'BB',
                   prompt_cache_breakpoint:{mode:'explicit', ttl:'12h'}},
                  {type:'input_audio', input_audio:{format:'mp3', data:'CC'}}]}]}
                """)
            .prompt();
    List<Media> media =
        ((ToolResult) prompt.turns().getFirst().blocks().getFirst())
            .content().stream().map(Media.class::cast).toList();
    assertThat(media)
        .extracting(Media::mediaType, Media::source)
        .containsExactly(
            tuple("image/png", new MediaSource.Inline("AA")),
            tuple("image/*", new MediaSource.Uploaded(ModelApi.RESPONSES, "file-1")),
            tuple("application/pdf", new MediaSource.Url("https://example.com/a.PDF?v=1.2")),
            tuple("text/csv", new MediaSource.Inline("BB")),
            tuple("audio/mpeg", new MediaSource.Inline("CC")));
    assertThat(media.get(0).detail()).contains("low");
    assertThat(media.get(3).cache()).contains(new CacheMarker(Optional.of("1h")));
  }

  @Test
  void eachOptionIsTranslatedOrReported() {
    TranslationLosses losses = new TranslationLosses();
    GenerationOptions options =
        CLIENT
            .translate(
                json(
                    """
                    {input:[{role:'user', content:'a'},
                            {type:'configuration_update', reasoning:{effort:'high'}}],
                     max_output_tokens:70, temperature:0.5, store:false, background:false,
                     reasoning:{effort:'low', summary:'auto', context:'all_turns'},
                     text:{verbosity:'low', format:{type:'json_schema', name:'n', strict:true, schema:{}}},
                     include:['reasoning.encrypted_content', 'message.output_text.logprobs'],
                     prompt_cache_key:'k', service_tier:'flex', truncation:'auto', novel:1}
                    """),
                losses)
            .prompt()
            .options();
    assertThat(options)
        .isEqualTo(
            new GenerationOptions(
                Optional.of(70),
                new GenerationOptions.Sampling(
                    Optional.of(0.5), Optional.empty(), Optional.empty(), List.of()),
                Optional.of(
                    new GenerationOptions.Thinking(Optional.of("high"), Optional.empty(), true)),
                Optional.of(new GenerationOptions.OutputFormat("n", Optional.of(json("{}")), true)),
                Optional.of(CacheMarker.STANDARD),
                Map.of(
                    "prompt_cache_key",
                    json("'k'"),
                    "service_tier",
                    json("'flex'"),
                    "verbosity",
                    json("'low'"))));
    assertThat(losses.names())
        .containsExactly(
            "novel", "reasoning.context", "include.message.output_text.logprobs", "truncation");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {input:[]} | input | at least one
          {input:[{role:'robot', content:'a'}]} | input | robot
          {input:[{type:'compaction', encrypted_content:'a'}]} | input | compaction
          {input:[{type:'item_reference', id:'a'}]} | input | item_reference
          {input:[{role:'user', content:[{type:'input_video'}]}]} | input | input_video
          {input:[{role:'user', content:[{image_url:'data:,a'}]}]} | input | Base64
          {input:'a', previous_response_id:'r'} | previous_response_id | state
          {input:'a', background:true} | background | state
          {input:'a', max_output_tokens:0} | max_output_tokens | positive
          {input:'a', text:{format:{type:'json_schema'}}} | text | schema
          {input:'a', tools:[{type:'function'}]} | tools | name
          {input:'a', tools:[{type:'shell'}], tool_choice:{type:'function', name:'b'}} | tool_choice | offered
          """)
  void anUntranslatableRequestIsRefusedByName(String request, String field, String word) {
    assertThatThrownBy(() -> translate(request))
        .hasMessageContaining(word)
        .isInstanceOfSatisfying(
            RefusalException.class,
            it ->
                assertThat(((Refusal.Invalid) it.refusal()).faults().getFirst().pointer())
                    .isEqualTo("/" + field));
  }

  @Test
  void reasoningOfEveryIssuerSurvivesTheClientAndNeverReachesOpenAi() {
    ModelReply reply =
        reply(
            FinishReason.TOOL_CALLS,
            new Reasoning("a\n\nb ", Optional.of(new ReasoningSignature(ModelApi.ANTHROPIC, "s1"))),
            new Reasoning("", Optional.of(new ReasoningSignature(ModelApi.ANTHROPIC, "s2", true))),
            new Reasoning("unsigned", Optional.empty()),
            new ToolCall("1", "f", "{}"),
            new Reasoning("", Optional.of(new ReasoningSignature(ModelApi.GEMINI, "s3"))),
            new ToolCall("2", "f", "{}"));
    ObjectNode next =
        Json.object()
            .set("input", translate("{input:'a'}").encodeReply(IDENTITY, reply).get("output"));
    assertThat(CLIENT.translate(next, new TranslationLosses()).prompt().turns())
        .containsExactly(new Turn(Role.ASSISTANT, reply.blocks()));

    next.withArrayProperty("input")
        .add(json("{type:'reasoning', id:'rs_own', encrypted_content:'gAAA'}"));
    CLIENT.removeForeignReasoning(next);
    assertThat(fieldOfEach(next.get("input"), "id")).containsExactly("fc_7_3", "fc_7_5", "rs_own");
  }

  @Test
  void aResponseHasStableIdsAndRepeatsItsRequest() {
    JsonNode response =
        CLIENT
            .translate(
                json("{model:'x', input:'a', instructions:'i', metadata:{k:'v'}}"),
                Optional.of("resp_6"),
                new TranslationLosses())
            .encodeReply(
                IDENTITY,
                reply(FinishReason.TOOL_CALLS, new Text("t"), new ToolCall("c", "f", "")));
    assertThat(sent(response))
        .isEqualTo(
            json(
                """
                {id:'resp_7', object:'response', created_at:50, status:'completed', model:'x',
                 parallel_tool_calls:true, tool_choice:'auto', tools:[], error:null,
                 incomplete_details:null, instructions:'i', metadata:{k:'v'},
                 previous_response_id:'resp_6',
                 output:[{id:'msg_7', type:'message', role:'assistant', status:'completed',
                          content:[{type:'output_text', text:'t', annotations:[]}]},
                         {id:'fc_7_1', type:'function_call', status:'completed', call_id:'c',
                          name:'f', arguments:'{}'}],
                 usage:{input_tokens:90, output_tokens:9, total_tokens:99,
                        input_tokens_details:{cached_tokens:40, cache_write_tokens:10},
                        output_tokens_details:{reasoning_tokens:3}}}
                """));
  }

  @ParameterizedTest
  @CsvSource({
    "STOP,completed,completed,''", "LENGTH,incomplete,incomplete,max_output_tokens",
    "CONTENT_FILTER,incomplete,incomplete,content_filter",
        "REFUSAL,incomplete,incomplete,content_filter",
    "PAUSED,incomplete,incomplete,max_messages", "ERROR,failed,incomplete,''"
  })
  void onlyAWholeReplyIsCompleted(
      FinishReason reason, String status, String itemStatus, String why) {
    JsonNode response =
        translate("{input:'a'}").encodeReply(IDENTITY, reply(reason, new Text("half")));
    assertThat(
            Stream.of("/status", "/output/0/status", "/incomplete_details/reason")
                .map(it -> response.at(it).asText()))
        .containsExactly(status, itemStatus, why);
  }

  @Test
  void onlyLargeEchoesAreRemovedAndTheRequestRestoresThem() {
    String large = "'" + "x".repeat(300) + "'";
    String echoes =
        "instructions:%s, tools:[{name:%s}], text:{verbosity:'low'}".formatted(large, large);
    JsonNode response = json("{id:'r', " + echoes + "}");
    JsonNode stripped = CLIENT.withoutEcho(response);
    assertThat(stripped.toString()).doesNotContain("xxx").contains("low");
    assertThat(CLIENT.withEcho(stripped, raw("{" + echoes + "}")).toString())
        .isEqualTo(response.toString());
    assertThat(CLIENT.withEcho(stripped, raw("{}")).path("tools")).isEqualTo(json("[]"));
  }

  @Test
  void theOutputLimitIsReadAndReplaced() {
    assertThat(CLIENT.maxOutputTokens(raw("{max_output_tokens:null}"))).isEmpty();
    assertThat(
            CLIENT.maxOutputTokens(CLIENT.withMaxOutputTokens(raw("{max_output_tokens:900}"), 20)))
        .contains(20);
  }

  @Test
  void aValueOfAnotherTypeIsRefusedOrToleratedButNeverBreaksACodec() {
    JsonNode document =
        json(
            """
            {instructions:'i', temperature:1, include:['a'], reasoning:{effort:'low'},
             text:{format:{type:'json_schema', schema:{}}}, status:'completed', usage:{input_tokens:1},
             tool_choice:{type:'allowed_tools', mode:'auto', tools:[{type:'custom', name:'c'}]},
             tools:[{type:'namespace', name:'n', tools:[{type:'custom', name:'c', format:{definition:'d'}}]},
                    {type:'shell', environment:{type:'local', skills:[{}]}}],
             input:[{role:'user', content:[{type:'input_file', file_data:'data:a/b;base64,A'}]},
                    {type:'configuration_update', tools:{add:[{definition:{type:'apply_patch'}}], remove:[{type:'shell'}]}},
                    {type:'local_shell_call', call_id:'1', action:{command:['ls']}},
                    {type:'function_call_output', call_id:'1', output:[{text:'a'}]}],
             output:[{type:'reasoning', summary:[{type:'summary_text', text:'a'}], encrypted_content:'e'},
                     {type:'message', content:[{type:'output_text', text:'a', annotations:[{}]}]},
                     {type:'function_call', call_id:'1', arguments:'{}'}]}
            """);
    List<JsonNode> parents = new ArrayList<>(List.of(document));
    for (int i = 0; i < parents.size(); i++) {
      parents.get(i).forEach(parents::add);
    }
    int translated = 0;
    for (JsonNode parent : parents) {
      for (Map.Entry<String, JsonNode> field : parent.properties()) {
        JsonNode original = field.getValue();
        for (JsonNode odd : json("[null, 1, '', [], [1], {}]")) {
          field.setValue(odd);
          translated += useEverywhere(document) ? 1 : 0;
        }
        field.setValue(original);
      }
    }
    assertThat(translated).isGreaterThan(100);
  }

  private static boolean useEverywhere(JsonNode document) {
    RawJson request = RawJson.of(document);
    CLIENT.hostedTools(request);
    StreamDecoder decoder = PROVIDER.newStreamDecoder();
    events(CLIENT.toEventStream(document, request))
        .forEach(it -> decoder.accept("", it, StreamDecoder.Listener.NONE));
    ModelReply reply = PROVIDER.decodeReply(decoder.body());
    try {
      return CLIENT
          .translate(document, new TranslationLosses())
          .encodeReply(IDENTITY, reply)
          .has("output");
    } catch (RefusalException _) {
      return false;
    }
  }
}

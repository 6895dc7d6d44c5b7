package io.signalbox.http.llm.pending;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.jobs.PendingCallMarker;
import io.signalbox.http.llm.pending.PendingTranscript.ToolMessageFormat;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobToolCallView;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PendingTranscriptTest {

  private static final String REFERENCE = "ab".repeat(16);
  private static final String PENDING =
      new PendingCallMarker(7, REFERENCE, false).toText("It is waiting: \"drill\" <é>.");
  private static final String PAID = "{'content':[{'type':'text','text':'paid'}]}";
  private static final String PICTURE =
      "{'content':[{'type':'text','text':'paid'},{'type':'image','mimeType':'image/png','data':'AAAA'}]}";

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  private static JsonNode tree(String singleQuoted) throws IOException {
    return Json.MAPPER.readTree(json(singleQuoted));
  }

  private static String quoted(String text) {
    return TextNode.valueOf(text).toString();
  }

  /** Returns a request in which the model called {@code shop_pay} and got the given value. */
  private static String body(ToolMessageFormat format, String value) {
    return json(switch (format) {
          case CHAT ->
              "{'messages':[ {'role':'assistant', 'tool_calls':[{'id':'c','function':{'name':'shop_pay','arguments':'{\\'n\\':1}'}}]},{'role':'tool','tool_call_id':'c','content':%s} ], 'top_p':1.0}";
          case RESPONSES ->
              "{'input':[ {'type':'function_call', 'call_id':'c','name':'shop_pay','arguments':'{\\'n\\':1}'},{'type':'function_call_output','call_id':'c','output':%s} ]}";
          case ANTHROPIC ->
              "{'messages':[ {'role':'assistant', 'content':[{'type':'tool_use','id':'c','name':'shop_pay','input':{'n':1}}]},{'role':'user','content':[{'type':'tool_result','tool_use_id':'c','content':%s}]} ]}";
          case GEMINI ->
              "{'contents':[ {'role':'model', 'parts':[{'functionCall':{'name':'shop_pay','args':{'n':1}}}]},{'role':'user','parts':[{'function_response':{'name':'shop_pay','response':{'output':%s}}}]} ]}";
        })
        .formatted(value);
  }

  private static ClientRequest request(ToolMessageFormat format, String body) {
    return new ClientRequest(
        ModelApi.valueOf(format.name()),
        "m",
        false,
        RawJson.scan(body.getBytes(StandardCharsets.UTF_8)),
        Map.of());
  }

  private static String substitute(ToolMessageFormat format, String body, String mcpResult)
      throws IOException {
    JsonNode result = tree(mcpResult);
    JobToolCallView call =
        new JobToolCallView(
            REFERENCE,
            "shop.pay",
            tree("{'n':1,'x':0}"),
            Optional.empty(),
            false,
            Optional.empty());
    ClientRequest request = request(format, body);
    return new String(
        PendingTranscript.find(request, List::of)
            .map(it -> it.substitute(at -> Optional.of(result).filter(_ -> at.standsFor(call))))
            .orElse(request)
            .body()
            .bytes(),
        StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @EnumSource
  void theResultTakesThePlaceOfTheTextAndAllOtherBytesStay(ToolMessageFormat format)
      throws IOException {
    for (String form : List.of("%s", json("[{'type':'text','text':%s,'cache_control':{}}]"))) {
      assertThat(substitute(format, body(format, form.formatted(quoted(PENDING))), PAID))
          .isEqualTo(body(format, form.formatted(quoted("paid"))));
    }
  }

  @Test
  void eachTextBecomesAPartAndTheLastKeepsTheCacheMarker() throws IOException {
    ToolMessageFormat format = ToolMessageFormat.ANTHROPIC;
    String part = json("[{'type':'text','text':'%s','cache_control':{}}]").formatted(PENDING);

    assertThat(substitute(format, body(format, part), "{'content':[{'text':'a'},{'text':'b'}]}"))
        .contains(
            json("[{'type':'text','text':'a'},{'type':'text','text':'b','cache_control':{}}]"));
  }

  @Test
  void aFrameworksSerializedFormIsKept() throws IOException {
    Map<String, String> forms =
        Map.of(
            json("{'type': 'text', 'text': '%s'}"),
            json("{'type':'text','text':'paid'}"),
            json("['%s']"),
            json("['paid']"),
            json("{'content':[{'type':'text','text':'%s'}],'isError':false,'_meta':{}}"),
            json(PAID),
            "[TextContent(type='text', text='%s')]",
            "paid");
    ToolMessageFormat chat = ToolMessageFormat.CHAT;
    for (Map.Entry<String, String> it : forms.entrySet()) {
      assertThat(substitute(chat, body(chat, quoted(it.getKey().formatted(PENDING))), PAID))
          .isEqualTo(body(chat, quoted(it.getValue())));
    }
  }

  @ParameterizedTest
  @EnumSource
  void textThatOnlyQuotesAMarkerGetsNoResult(ToolMessageFormat format) throws IOException {
    String genuine = body(format, quoted(PENDING));
    for (String body :
        List.of(
            body(format, quoted("The log says: " + PENDING)),
            body(format, quoted(PENDING + " So it said.")),
            body(format, quoted(json("{'page':'%s'}").formatted(PENDING))),
            genuine.replace("shop_pay", "fetch"),
            genuine.replace(":1}", ":2}"),
            genuine.replace(REFERENCE, "cd".repeat(16)),
            genuine
                .replace("\"role\":\"tool\"", "\"role\":\"user\"")
                .replaceAll("function_call_output|tool_result|function_response", "text"))) {
      assertThat(substitute(format, body, PAID)).isEqualTo(body);
    }
  }

  @Test
  void mediaAndFailuresTakeEachApisOwnForm() throws IOException {
    Map<ToolMessageFormat, String> media =
        Map.of(
            ToolMessageFormat.CHAT, "'paid\\n[The tool returned image/png data",
            ToolMessageFormat.RESPONSES,
                "[{'type':'input_text','text':'paid'},{'type':'input_image','image_url':'data:image/png;base64,AAAA'}]",
            ToolMessageFormat.ANTHROPIC,
                "[{'type':'text','text':'paid'},{'type':'image','source':{'type':'base64','media_type':'image/png','data':'AAAA'}}]",
            ToolMessageFormat.GEMINI,
                "'paid'}}},{'inlineData':{'mimeType':'image/png','data':'AAAA'}}]");
    for (ToolMessageFormat format : ToolMessageFormat.values()) {
      assertThat(substitute(format, body(format, quoted(PENDING)), PICTURE))
          .contains(json(Objects.requireNonNull(media.get(format))));
    }
    assertThat(
            substitute(
                ToolMessageFormat.ANTHROPIC,
                body(ToolMessageFormat.ANTHROPIC, quoted(PENDING)),
                "{'isError':true,'content':[{'type':'text','text':'Error: no'}]}"))
        .contains(json("'content':'Error: no','is_error':true"));
  }

  @Test
  void aResultMayAnswerACallOfAResponseThatTheProviderKeeps() throws IOException {
    ClientRequest request =
        request(
            ToolMessageFormat.RESPONSES,
            json("{'input':[{'type':'function_call_output','call_id':'c','output':'%s'}]}")
                .formatted(PENDING));
    JsonNode call = tree("{'type':'function_call','call_id':'c','name':'pay','arguments':'{}'}");

    assertThat(PendingTranscript.find(request, List::of)).isEmpty();
    assertThat(PendingTranscript.find(request, () -> List.of(call))).isPresent();
  }

  @Test
  void aRequestWithoutAMarkerLoadsNothing() {
    ToolMessageFormat format = ToolMessageFormat.RESPONSES;

    assertThat(
            PendingTranscript.find(
                request(format, body(format, quoted("paid"))),
                () -> {
                  throw new AssertionError("The earlier responses were loaded.");
                }))
        .isEmpty();
  }

  @Test
  void repeatedMarkersCannotExpandARequestWithoutLimit() {
    String result = json(",{'role':'tool','tool_call_id':'c','content':'%s'}").formatted(PENDING);
    String body =
        body(ToolMessageFormat.CHAT, quoted(PENDING)).replace(" ]", result.repeat(20) + "]");

    assertThatThrownBy(
            () ->
                substitute(
                    ToolMessageFormat.CHAT,
                    body,
                    PAID.replace("paid", "x".repeat(PendingTranscript.MAX_BYTES / 16))))
        .hasMessageContaining("64 MiB");
  }
}

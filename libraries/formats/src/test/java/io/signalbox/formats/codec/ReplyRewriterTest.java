package io.signalbox.formats.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.anthropic.AnthropicProviderCodec;
import io.signalbox.formats.chat.ChatProviderCodec;
import io.signalbox.formats.codec.ReplyRewriter.Sequel;
import io.signalbox.formats.gemini.GeminiProviderCodec;
import io.signalbox.formats.responses.ResponsesProviderCodec;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalToolCall;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class ReplyRewriterTest {

  private static final LocalCallDecision ALLOW = LocalCallDecision.allow("", "default");
  private static final LocalCallDecision DENY = LocalCallDecision.deny("", "policy:p/r", "No way");

  /** Each reply has the text "Hello", a call of {@code rm} and a call of {@code ls}. */
  private static final Map<ModelApi, String> REPLIES =
      Map.of(
          ModelApi.CHAT,
          """
          {'id':'c','choices':[{'index':0,'finish_reason':'tool_calls','message':{
            'role':'assistant','content':'Hello','tool_calls':[
            {'id':'a','type':'custom','custom':{'name':'rm','input':'secret'},
             'extra_content':{'google':{'thought_signature':'c2ln'}}},
            {'id':'b','type':'function','function':{'name':'ls','arguments':'{}'}}]}}]}""",
          ModelApi.RESPONSES,
          """
          {'id':'r','status':'completed','output':[
            {'type':'reasoning','id':'rs_1','summary':[],'encrypted_content':'c2ln'},
            {'type':'message','id':'m','content':[{'type':'output_text','text':'Hello'}]},
            {'type':'custom_tool_call','id':'i','call_id':'a','name':'rm','input':'secret'},
            {'type':'function_call','id':'j','call_id':'b','name':'ls','arguments':'{}'}]}""",
          ModelApi.ANTHROPIC,
          """
          {'id':'m','stop_reason':'tool_use','content':[
            {'type':'thinking','thinking':'Hm','signature':'c2ln'},{'type':'text','text':'Hello'},
            {'type':'tool_use','id':'a','name':'rm','input':{'input':'secret'}},
            {'type':'tool_use','id':'b','name':'ls','input':{}}]}""",
          ModelApi.GEMINI,
          """
          {'candidates':[{'finishReason':'STOP','content':{'role':'model','parts':[{'text':'Hello'},
            {'functionCall':{'id':'a','name':'rm','args':{'input':'secret'}},
             'thoughtSignature':'c2ln'},
            {'functionCall':{'id':'b','name':'ls'}}]}}]}""");

  static Stream<ModelApi> apis() {
    return REPLIES.keySet().stream().sorted();
  }

  static ObjectNode json(String text) {
    return RawJson.scan(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8)).tree();
  }

  static ObjectNode reply(ModelApi api) {
    return json(Objects.requireNonNull(REPLIES.get(api)));
  }

  private static ReplyRewriter rewriter(
      ModelApi api, Sequel sequel, LocalCallDecision... decisions) {
    return new ReplyRewriter(api, "id", List.of(decisions), sequel);
  }

  private static StreamDecoder decoder(ModelApi api) {
    return switch (api) {
      case RESPONSES -> new ResponsesProviderCodec().newStreamDecoder();
      case ANTHROPIC -> new AnthropicProviderCodec().newStreamDecoder();
      case GEMINI -> new GeminiProviderCodec().newStreamDecoder();
      default -> new ChatProviderCodec().newStreamDecoder();
    };
  }

  /** Returns the whole stream, for each number of events that can precede the decision. */
  private static List<String> streams(ReplyRewriter rewriter) {
    ModelApi api = rewriter.api();
    String rest = ClientCodecs.of(api).toEventStream(reply(api), RawJson.of(Json.object()));
    StreamDecoder decoder = decoder(api);
    List<String> streams = new ArrayList<>();
    String sent = "";
    for (ServerSentEvents.Event event : ServerSentEvents.parse(rest)) {
      streams.add(sent + rewriter.rewriteEvents(rest, !sent.isEmpty()));
      if (decoder.accept("", event.data(), StreamDecoder.Listener.NONE)
          != StreamDecoder.Release.NOW) {
        break;
      }
      sent += event.raw().text();
      rest = rest.substring(event.raw().text().length());
    }
    return streams;
  }

  /** Returns the reply as a client gets it: whole, and assembled from each stream. */
  private static List<JsonNode> delivered(ReplyRewriter rewriter) {
    List<JsonNode> bodies = new ArrayList<>();
    bodies.add(rewriter.rewriteBody(reply(rewriter.api())));
    for (String stream : streams(rewriter)) {
      assertThat(stream).doesNotContain("secret");
      ClientRequest request =
          new ClientRequest(rewriter.api(), "m", true, RawJson.of(Json.object()), Map.of());
      bodies.add(ClientResponses.parse(request, stream.getBytes(StandardCharsets.UTF_8)));
    }
    return bodies;
  }

  private static List<String> names(ModelApi api, JsonNode body) {
    return LocalCallFormats.calls(api, body).stream().map(LocalToolCall::name).toList();
  }

  @ParameterizedTest
  @MethodSource("apis")
  void aDeniedCallIsRemovedAndTheOthersContinueWithTheirSignature(ModelApi api) {
    for (JsonNode body : delivered(rewriter(api, Sequel.CONTINUE, DENY, ALLOW))) {
      ModelReply reply = ClientResponses.decode(api, body);
      assertThat(names(api, body)).containsExactly("ls");
      assertThat(reply.finish().reason()).isEqualTo(ModelReply.FinishReason.TOOL_CALLS);
      assertThat(reply.text()).startsWith("Hello").contains("\"rm\"", "policy:p/r", "No way.");
      assertThat(body.toString()).containsOnlyOnce("c2ln").doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @MethodSource("apis")
  void aReplyWithoutAllowedCallsIsFinalUnlessItsClientCanContinue(ModelApi api) {
    for (JsonNode body : delivered(rewriter(api, Sequel.END_TURN, DENY, DENY))) {
      assertThat(names(api, body)).isEmpty();
      assertThat(ClientResponses.decode(api, body).finish().reason())
          .isEqualTo(ModelReply.FinishReason.STOP);
      assertThat(body.toString()).doesNotContain("tool_use", "tool_calls");
    }
    for (JsonNode body : delivered(rewriter(api, Sequel.CONTINUE, DENY, DENY))) {
      assertThat(names(api, body)).containsExactly(LocalCallFormat.PLACEHOLDER_TOOL);
    }
  }

  @ParameterizedTest
  @MethodSource("apis")
  void anApproversArgumentsReplaceThoseOfTheModel(ModelApi api) {
    JsonNode edited = json("{'input':'safe'}");
    LocalCallDecision edit = new LocalCallDecision("", true, "r", "", Optional.of(edited));
    for (JsonNode body : delivered(rewriter(api, Sequel.END_TURN, edit, edit))) {
      assertThat(LocalCallFormats.calls(api, body))
          .extracting(LocalToolCall::arguments)
          .containsExactly(edited, edited);
      ModelReply reply = ClientResponses.decode(api, body);
      assertThat(reply.text())
          .startsWith("Hello")
          .contains("an approver changed", "\"rm\"", "\"ls\"")
          .doesNotContain("denied");
      assertThat(reply.finish().reason()).isEqualTo(ModelReply.FinishReason.TOOL_CALLS);
      assertThat(body.toString()).containsOnlyOnce("c2ln");
    }
  }

  @Test
  void aDenialNamesItsRuleOnceAndEndsItsReasonOnce() {
    LocalCallDecision bare = LocalCallDecision.deny("", "policy:p/r", "rule policy:p/r");
    LocalCallDecision loud = LocalCallDecision.deny("", "policy:p/s", "Never!");
    JsonNode body =
        rewriter(ModelApi.CHAT, Sequel.END_TURN, bare, loud).rewriteBody(reply(ModelApi.CHAT));
    assertThat(ClientResponses.decode(ModelApi.CHAT, body).text())
        .containsOnlyOnce("policy:p/r")
        .endsWith("so it was not executed. Reason: Never!");
  }

  @ParameterizedTest
  @EnumSource(names = {"CHAT", "RESPONSES"})
  void anEditThatDoesNotFitItsToolIsADenial(ModelApi api) {
    LocalCallDecision edit = new LocalCallDecision("", true, "r", "", Optional.of(Json.object()));
    JsonNode body = rewriter(api, Sequel.END_TURN, edit, ALLOW).rewriteBody(reply(api));
    assertThat(names(api, body)).containsExactly("ls");
  }

  @Test
  void streamedItemsAndBlocksAreNumberedWithoutGaps() {
    for (String it : streams(rewriter(ModelApi.RESPONSES, Sequel.END_TURN, DENY, ALLOW))) {
      List<Integer> sequence = numbers(it, "", "sequence_number");
      assertThat(sequence).isEqualTo(IntStream.range(0, sequence.size()).boxed().toList());
      assertThat(numbers(it, "output_item.done", "output_index")).containsExactly(0, 1, 2, 3);
    }
    for (String it : streams(rewriter(ModelApi.ANTHROPIC, Sequel.END_TURN, DENY, DENY))) {
      assertThat(numbers(it, "block_start", "index")).containsExactly(0, 1, 2);
      assertThat(numbers(it, "block_stop", "index")).containsExactly(0, 1, 2);
    }
  }

  private static List<Integer> numbers(String stream, String typeSuffix, String field) {
    return ServerSentEvents.parse(stream).stream()
        .filter(it -> it.type().endsWith(typeSuffix))
        .map(it -> it.data().path(field).asInt())
        .toList();
  }

  @Test
  void everyChoiceAndTheLegacyCallAreDecidedApart() {
    ObjectNode body =
        json(
            """
            {'choices':[
              {'finish_reason':'function_call','message':{'function_call':{'name':'old'}}},
              {'finish_reason':'tool_calls','message':{'tool_calls':[{'type':'new','new':1}]}}]}""");
    assertThat(names(ModelApi.CHAT, body)).containsExactly("old", "new");
    JsonNode changed = rewriter(ModelApi.CHAT, Sequel.END_TURN, DENY, ALLOW).rewriteBody(body);
    assertThat(names(ModelApi.CHAT, changed)).containsExactly("new");
    assertThat(changed.findValuesAsText("finish_reason")).containsExactly("stop", "tool_calls");
    assertThatThrownBy(() -> rewriter(ModelApi.CHAT, Sequel.END_TURN, DENY).rewriteBody(body))
        .hasMessage("The reply has 2 local calls, but 1 were decided.");
  }

  @Test
  void builtInAndUnknownCallsAreLocalButThoseOfTheProviderAreNot() {
    ObjectNode response =
        json(
            """
            {'output':[{'type':'web_search_call'},{'type':'local_shell_call'},{'type':'shell_call'},
              {'type':'shell_call','environment':{'type':'container_auto'}},
              {'type':'apply_patch_call'},{'type':'computer_call'},{'type':'robot_call','arm':1}]}""");
    assertThat(names(ModelApi.RESPONSES, response))
        .containsExactly("local_shell", "shell", "apply_patch", "computer", "robot_call");
    ObjectNode message = json("{'content':[{'type':'server_tool_use'},{'type':'robot_tool_use'}]}");
    assertThat(names(ModelApi.ANTHROPIC, message)).containsExactly("robot_tool_use");
  }

  @Test
  void aNamespacedToolHasItsOwnNameAndItsFullOne() {
    ObjectNode body = json("{'output':[{'type':'function_call','namespace':'git','name':'push'}]}");
    assertThat(LocalCallFormats.calls(ModelApi.RESPONSES, body).getFirst().names())
        .containsExactly("push", "git__push", "git.push");
  }

  @Test
  void aStreamedCallCountsEvenIfTheFinalEventLacksIt() {
    StreamDecoder decoder = decoder(ModelApi.RESPONSES);
    Stream.of(
            "{'type':'response.output_item.done','output_index':1,"
                + "'item':{'type':'function_call','call_id':'a','name':'rm'}}",
            "{'type':'response.completed','response':{'output':[{'type':'message'}]}}")
        .forEach(it -> decoder.accept("", json(it), StreamDecoder.Listener.NONE));
    assertThat(names(ModelApi.RESPONSES, decoder.body())).containsExactly("rm");
  }

  @ParameterizedTest
  @MethodSource("apis")
  void noNoticeBreaksTheContractOfARequest(ModelApi api) {
    for (Sequel sequel : List.of(Sequel.REQUIRE_CALL, Sequel.REQUIRE_JSON)) {
      assertThatThrownBy(() -> rewriter(api, sequel, DENY, DENY).rewriteBody(reply(api)))
          .isInstanceOf(RefusalException.class);
    }
    for (JsonNode body : delivered(rewriter(api, Sequel.REQUIRE_JSON, DENY, ALLOW))) {
      assertThat(names(api, body)).containsExactly("ls");
      assertThat(ClientResponses.decode(api, body).text()).isEqualTo("Hello");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"END_TURN", "CONTINUE", "REQUIRE_CALL"})
  void onlyACodingAgentReadsAnApproversComment(Sequel sequel) {
    JsonNode body =
        rewriter(ModelApi.CHAT, sequel, DENY.asDeclined(), ALLOW).rewriteBody(reply(ModelApi.CHAT));
    assertThat(body.toString().contains("No way")).isEqualTo(sequel == Sequel.CONTINUE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          END_TURN     | {'tool_choice':null,'response_format':{'type':'text'}}
          END_TURN     | {'tool_choice':{'type':'auto'}}
          END_TURN     | {'tool_choice':{'type':'allowed_tools','allowed_tools':{'mode':'auto'}}}
          END_TURN     | {'toolConfig':{'functionCallingConfig':{'mode':'AUTO'}}}
          REQUIRE_CALL | {'tool_choice':'required'}
          REQUIRE_CALL | {'tool_choice':{'type':'any'}}
          REQUIRE_CALL | {'tool_choice':{'type':'function','function':{'name':'rm'}}}
          REQUIRE_CALL | {'function_call':{'name':'rm'}}
          REQUIRE_CALL | {'tool_config':{'function_calling_config':{'mode':'ANY'}}}
          REQUIRE_JSON | {'response_format':{'type':'json_object'}}
          REQUIRE_JSON | {'text':{'format':{'type':'json_schema'}}}
          REQUIRE_JSON | {'output_config':{'format':{'type':'json_schema'}}}
          REQUIRE_JSON | {'generationConfig':{'responseMimeType':'application/json'}}
          """)
  void aContractIsReadInEverySpelling(Sequel expected, String body) {
    var request = new ClientRequest(ModelApi.CHAT, "m", false, RawJson.of(json(body)), Map.of());
    assertThat(ReplyContract.sequel(request, false)).isEqualTo(expected);
  }
}

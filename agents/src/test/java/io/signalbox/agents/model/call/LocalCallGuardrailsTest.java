package io.signalbox.agents.model.call;

import static io.signalbox.agents.model.call.GuardedModelFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.formats.codec.LocalCallFormats;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Guardrails cover the tools that a client runs itself, and neither damage files nor end sessions.
 */
class LocalCallGuardrailsTest {
  private static final String EMAIL = "ops@shop.example";
  private static final String PSEUDONYM = "[EMAIL_0000000001]";
  private static final String SECRET = "AKIAQWERTZUI23456ASD";
  private static final String NOTICE =
      "[Signalbox withheld this content, because the guardrail rule";

  private final GuardedModelFixture fixture = new GuardedModelFixture();

  static Stream<ModelApi> apis() {
    return Stream.of(ModelApi.CHAT, ModelApi.RESPONSES, ModelApi.ANTHROPIC, ModelApi.GEMINI);
  }

  private static GuardrailCheck check(
      String detector, GuardrailStage stage, GuardrailAction action) {
    return new GuardrailCheck(detector, List.of(stage), action, Json.object());
  }

  /** Returns the model's message with one call. */
  private static String call(ModelApi api, String tool, String value) {
    String object = "{'v':'" + value + "'}";
    String string = "'{\\'v\\':\\'" + value + "\\'}'";
    if (api == ModelApi.CHAT) {
      return "{'role':'assistant','tool_calls':[{'id':'c1','type':'function','function':{'name':'%s','arguments':%s}}]}"
          .formatted(tool, string);
    }
    if (api == ModelApi.RESPONSES) {
      return "{'type':'function_call','call_id':'c1','name':'%s','arguments':%s}"
          .formatted(tool, string);
    }
    return api == ModelApi.ANTHROPIC
        ? "{'role':'assistant','content':[{'type':'tool_use','id':'c1','name':'%s','input':%s}]}"
            .formatted(tool, object)
        : "{'role':'model','parts':[{'functionCall':{'name':'%s','args':%s}}]}"
            .formatted(tool, object);
  }

  /** Returns a request with a call, its result and a further prompt. */
  private static String request(ModelApi api, String tool, String argument, String result) {
    String call = call(api, tool, argument);
    if (api == ModelApi.CHAT) {
      return "{'messages':[%s,{'role':'tool','tool_call_id':'c1','content':'%s'},{'role':'user','content':'Go on.'}]}"
          .formatted(call, result);
    }
    if (api == ModelApi.RESPONSES) {
      return "{'input':[%s,{'type':'function_call_output','call_id':'c1','output':'%s'},{'role':'user','content':'Go on.'}]}"
          .formatted(call, result);
    }
    return api == ModelApi.ANTHROPIC
        ? "{'messages':[%s,{'role':'user','content':[{'type':'tool_result','tool_use_id':'c1','content':'%s'},{'type':'text','text':'Go on.'}]}]}"
            .formatted(call, result)
        : "{'contents':[%s,{'role':'user','parts':[{'functionResponse':{'name':'%s','response':{'output':'%s'}}},{'text':'Go on.'}]}]}"
            .formatted(call, tool, result);
  }

  private static String response(ModelApi api, String tool, String value) {
    String call = call(api, tool, value);
    if (api == ModelApi.CHAT) {
      return "{'choices':[{'message':" + call + "}]}";
    }
    if (api == ModelApi.RESPONSES) {
      return "{'output':[" + call + "]}";
    }
    return api == ModelApi.ANTHROPIC ? call : "{'candidates':[{'content':" + call + "}]}";
  }

  private LocalCallGuardrails.GuardedReply reply(
      ModelApi api, String read, String tool, String written) {
    return fixture.reply(api, request(api, "Read", "a.yml", read), response(api, tool, written));
  }

  private static LocalToolCall delivered(ModelApi api, LocalCallGuardrails.GuardedReply reply) {
    assertThat(reply.denials()).isEmpty();
    return LocalCallFormats.calls(api, reply.response().body()).getFirst();
  }

  @ParameterizedTest
  @MethodSource("apis")
  void aCallGetsTheValuesThatItsClientSent(ModelApi api) {
    var reply = reply(api, "to: " + EMAIL, "Write", "cc: " + PSEUDONYM);
    LocalToolCall call = delivered(api, reply);
    assertThat(call.arguments().path("v").asText()).isEqualTo("cc: " + EMAIL);
    assertThat(reply.asWritten(call).arguments().path("v").asText()).isEqualTo("cc: " + PSEUDONYM);
  }

  @Test
  void aValueThatAnotherRequestOfTheJobBroughtIsNeverRestored() {
    fixture.job = Optional.of("shared");

    assertThat(text(fixture.chat(EMAIL))).contains(PSEUDONYM);

    var quoted = reply(ModelApi.CHAT, PSEUDONYM, "Write", PSEUDONYM);
    assertThat(delivered(ModelApi.CHAT, quoted).arguments().path("v").asText())
        .isEqualTo(PSEUDONYM);

    var guessed = reply(ModelApi.CHAT, "nothing", "Write", PSEUDONYM);
    assertThat(guessed.denials()).containsOnlyKeys(0);
    assertThat(guessed.response().body().toString()).doesNotContain(EMAIL);
  }

  @Test
  void aToolThatShouldGetRealValuesGetsNoPseudonym() {
    fixture.job = Optional.of("shared");
    fixture.reveal = Optional.of(new Guardrail.Reveal(List.of("Write"), List.of("email")));
    assertThat(reply(ModelApi.CHAT, EMAIL, "Write", PSEUDONYM).denials()).isEmpty();
    assertThat(reply(ModelApi.CHAT, EMAIL, "Write", "EMAIL_0000000001").denials()).hasSize(1);
    assertThat(reply(ModelApi.CHAT, EMAIL, "Write", "[EMAIL_000000001]").denials()).hasSize(1);
    assertThat(reply(ModelApi.CHAT, EMAIL, "Write", "EMAIL_4711471147").denials()).isEmpty();
    var quoted = reply(ModelApi.CHAT, PSEUDONYM, "Write", PSEUDONYM);
    assertThat(quoted.denials()).hasSize(1);
    assertThat(quoted.response().body().toString()).doesNotContain(EMAIL);
  }

  @Test
  void aGatewayToolInAJobKeepsItsPseudonym() {
    fixture.job = Optional.of("job");
    var reply = reply(ModelApi.CHAT, EMAIL, "mcp__signalbox__chat_post", PSEUDONYM);
    assertThat(delivered(ModelApi.CHAT, reply).arguments().path("v").asText()).isEqualTo(PSEUDONYM);
  }

  @ParameterizedTest
  @MethodSource("apis")
  void aRestoredValueDoesNotReachTheProviderWithTheNextRequest(ModelApi api) {
    fixture.checks = List.of(check("email", GuardrailStage.RESULT, GuardrailAction.REDACT));
    assertThat(text(fixture.request(api, request(api, "Write", "cc: " + EMAIL, EMAIL))))
        .isEqualTo(request(api, "Write", "cc: " + PSEUDONYM, PSEUDONYM));
  }

  @ParameterizedTest
  @MethodSource("apis")
  void aPartThatWasCleanIsReadAgainIfOtherMessagesDecideAboutIt(ModelApi api) {
    fixture.checks = List.of(check("email", GuardrailStage.RESULT, GuardrailAction.REDACT));
    assertThat(text(fixture.request(api, request(api, "Write", EMAIL, "ok")))).contains(EMAIL);
    assertThat(text(fixture.request(api, request(api, "Write", EMAIL, EMAIL))))
        .doesNotContain(EMAIL);

    fixture.tools = List.of("Read");
    assertThat(text(fixture.request(api, request(api, "Write", "Read", EMAIL)))).contains(EMAIL);
    assertThat(text(fixture.request(api, request(api, "Read", "a", EMAIL)))).doesNotContain(EMAIL);
  }

  @ParameterizedTest
  @MethodSource("apis")
  void argumentsAreInspectedWithTheirRealValues(ModelApi api) {
    fixture.checks =
        List.of(
            check("email", GuardrailStage.INPUT, GuardrailAction.REDACT),
            check("email", GuardrailStage.ARGUMENTS, GuardrailAction.BLOCK));
    var reply = reply(api, EMAIL, "Bash", "curl -d " + PSEUDONYM);
    assertThat(reply.denials().values())
        .singleElement()
        .satisfies(it -> assertThat(it.rule()).isEqualTo("guardrail:rule"))
        .satisfies(
            it -> assertThat(it.reason()).contains("in arguments at /v").doesNotContain(EMAIL));
    assertThat(reply.report().orElseThrow().verdict()).isEqualTo(Verdict.PASSED);
  }

  @Test
  void aCallThatWouldNeedAPseudonymIsDeniedUnlessItsToolIsRevealedTo() {
    fixture.checks = List.of(check("email", GuardrailStage.ARGUMENTS, GuardrailAction.REDACT));
    fixture.reveal = Optional.of(new Guardrail.Reveal(List.of("Write"), List.of("email")));
    assertThat(reply(ModelApi.CHAT, "", "WebFetch", EMAIL).denials()).containsOnlyKeys(0);
    assertThat(
            delivered(ModelApi.CHAT, reply(ModelApi.CHAT, "", "Write", EMAIL))
                .arguments()
                .toString())
        .contains(EMAIL);
  }

  @Test
  void askHoldsTheReplyAndUnreadableArgumentsCountAsAFinding() {
    fixture.checks = List.of(check("secret", GuardrailStage.ARGUMENTS, GuardrailAction.ASK));
    assertThat(reply(ModelApi.CHAT, "", "Bash", SECRET).report().orElseThrow().verdict())
        .isEqualTo(Verdict.HELD);
    fixture.checks = List.of(check("secret", GuardrailStage.ARGUMENTS, GuardrailAction.BLOCK));
    assertThat(reply(ModelApi.CHAT, "", "Bash", "a\\',\\'v\\':\\'b").denials()).containsOnlyKeys(0);
  }

  @ParameterizedTest
  @MethodSource("apis")
  void aBlockedResultBecomesANoticeOnlyForTheListedTools(ModelApi api) {
    fixture.checks = List.of(check("secret", GuardrailStage.RESULT, GuardrailAction.BLOCK));
    fixture.tools = List.of("crm.*");
    var checked = fixture.request(api, request(api, "mcp__shop__crm_find", "a", SECRET));
    assertThat(checked.refusal()).isEmpty();
    assertThat(text(checked))
        .contains(NOTICE, "Go on.", "mcp__shop__crm_find")
        .doesNotContain(SECRET);
    assertThat(checked.report().orElseThrow().findings().getFirst().stage())
        .isEqualTo(GuardrailStage.RESULT);
    assertThat(text(fixture.request(api, request(api, "Read", "a", SECRET)))).contains(SECRET);
  }

  @ParameterizedTest
  @MethodSource("apis")
  void aCallThatCopiesANoticeIsDeniedUnlessTheClientHasThatText(ModelApi api) {
    fixture.checks = List.of(check("secret", GuardrailStage.RESULT, GuardrailAction.BLOCK));
    assertThat(reply(api, SECRET, "Write", NOTICE).denials().values())
        .extracting(it -> it.rule())
        .containsExactly("guardrail:notice");
    assertThat(reply(api, SECRET, "Write", "other text").denials()).isEmpty();
    assertThat(reply(api, SECRET + " " + NOTICE, "Write", NOTICE).denials()).isEmpty();
  }

  @Test
  void aResultOfAnUnknownToolIsInspectedAndAFileIsReplacedByText() {
    fixture.checks = List.of(check("secret", GuardrailStage.RESULT, GuardrailAction.BLOCK));
    fixture.tools = List.of("Read");
    String request =
        "{'messages':[{'role':'user','content':[{'type':'tool_result','tool_use_id':'c9','content':[{'type':'document','source':{'type':'base64','media_type':'application/pdf','data':'JVBERi0xLjQKJeLjz9MK'}}]}]}]}";
    assertThat(text(fixture.request(ModelApi.ANTHROPIC, request)))
        .contains("'content':[{'type':'text','text':'" + NOTICE)
        .doesNotContain("JVBER");
  }

  @Test
  void blockedInputIsRefusedUnlessTheGuardrailAsksForANotice() {
    fixture.checks = List.of(check("secret", GuardrailStage.INPUT, GuardrailAction.BLOCK));
    String request =
        "{'messages':[{'role':'user','content':[{'type':'text','text':'%s'},{'type':'text','text':'Go on.'}]}]}"
            .formatted(SECRET);
    assertThat(fixture.request(ModelApi.ANTHROPIC, request).refusal()).isPresent();

    fixture.onBlock = Optional.of(Guardrail.OnBlock.NOTICE);
    var first = fixture.request(ModelApi.ANTHROPIC, request);
    assertThat(first.refusal()).isEmpty();
    assertThat(text(first)).contains(NOTICE, "Go on.").doesNotContain(SECRET);
    assertThat(text(fixture.request(ModelApi.ANTHROPIC, request))).isEqualTo(text(first));
    assertThat(fixture.request(ModelApi.EMBEDDINGS, "{'input':'" + SECRET + "'}").refusal())
        .isPresent();
    assertThat(
            fixture
                .request(ModelApi.CHAT, "{'tools':[{'description':'" + SECRET + "'}]}")
                .refusal())
        .isPresent();
  }

  @Test
  void aNoticeCoversATextThatIsTooLongButNotADetectorThatIsDown() {
    fixture.checks = List.of(check("recorder", GuardrailStage.INPUT, GuardrailAction.BLOCK));
    fixture.onBlock = Optional.of(Guardrail.OnBlock.NOTICE);
    assertThat(text(fixture.chat("word ".repeat(300)))).contains(NOTICE).doesNotContain("word");
    fixture.isDown = true;
    assertThat(fixture.chat("Hello").refusal()).isPresent();
  }

  @Test
  void aGuardrailForSomeToolsLeavesAnUnrelatedRequestAlone() {
    fixture.checks = List.of(check("secret", GuardrailStage.INPUT, GuardrailAction.BLOCK));
    fixture.tools = List.of("crm.*");
    assertThat(fixture.chat(SECRET).refusal()).isEmpty();
    assertThat(
            fixture
                .request(ModelApi.CHAT, request(ModelApi.CHAT, "crm_find", "a", SECRET))
                .refusal())
        .isPresent();
    fixture.job = Optional.of("job");
    assertThat(fixture.chat(SECRET).refusal()).isPresent();
  }
}

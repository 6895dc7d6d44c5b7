package io.signalbox.agents.model.call;

import static io.signalbox.agents.model.call.GuardedModelFixture.check;
import static io.signalbox.agents.model.call.GuardedModelFixture.json;
import static io.signalbox.agents.model.call.GuardedModelFixture.places;
import static io.signalbox.agents.model.call.GuardedModelFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.guardrail.content.ModelDocument;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.llm.ModelApi;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ModelGuardrailsTest {
  private static final String ADA = "ada@firm.example";
  private static final String PSEUDONYM = "[EMAIL_0000000001]";

  private final GuardedModelFixture fixture = new GuardedModelFixture();

  @Test
  void onlyARedactedMessageChangesItsBytes() {
    String body =
        "{ 'top_p':1.50, 'messages':[ {'role': 'user', 'content':'caf\\u00e9'} ,"
            + " {'role':'user','n':1.50,'content':'%s'}\n]}";
    assertThat(text(fixture.request(ModelApi.CHAT, body.formatted("hi"))))
        .isEqualTo(body.formatted("hi"));
    var redacted = fixture.request(ModelApi.CHAT, body.formatted(ADA));
    assertThat(text(redacted)).isEqualTo(body.formatted(PSEUDONYM));
    assertThat(places(redacted)).containsExactly("/messages/1/content");
  }

  @Test
  void argumentsStayValidJsonAndKeepTheirOtherNumbers() {
    fixture.checks = List.of(check("card", GuardrailAction.REDACT, "{}"));
    String body =
        "{'input':[{'type':'function_call','arguments':'{\\'pay\\':%s,\\'n\\':0.10000000000000000010}'}]}";
    assertThat(text(fixture.request(ModelApi.RESPONSES, body.formatted("4539578763621486"))))
        .isEqualTo(body.formatted("\\'[CARD_0000000001]\\'"));
  }

  @Test
  void theNameOfAnUnknownFieldIsRedactedToo() {
    String body = "{'messages':[{'%1$s':'a'}],'%1$s':'b'}";
    assertThat(text(fixture.request(ModelApi.CHAT, body.formatted(ADA))))
        .isEqualTo(body.formatted(PSEUDONYM));
  }

  @Test
  void aMessageIsInspectedOncePerTenantTrustAndGuardrail() {
    fixture.checks = List.of(check("recorder", GuardrailAction.FLAG, "{}"));
    String body = "{'messages':[{'role':'user','content':[{'type':'text','text':'one'%s}]}]}";
    fixture.request(ModelApi.ANTHROPIC, body.formatted(",'cache_control':{'type':'ephemeral'}"));
    fixture.request(ModelApi.ANTHROPIC, body.formatted(""));
    fixture.chat("one", "one", "two");
    assertThat(fixture.read).containsExactly("one", "one", "two");
    fixture.tenant = "other";
    fixture.chat("two");
    fixture.checks = List.of(check("recorder", GuardrailAction.FLAG, "{'threshold':1}"));
    fixture.chat("two");
    assertThat(fixture.read).containsExactly("one", "one", "two", "two", "two");
  }

  @Test
  void oneCallerGainsNothingFromTheMessagesOfAnother() {
    fixture.checks = List.of(check("recorder", GuardrailAction.FLAG, "{}"));
    fixture.chat("one");
    fixture.caller = "key:other";
    fixture.chat("one");
    fixture.chat("one");
    assertThat(fixture.read).containsExactly("one", "one");
  }

  @Test
  void onlyNewPartsAndTheModelsTurnsAreParsedAgain() {
    Set<String> keys = new HashSet<>();
    var clean = new ModelDocument.CleanParts("ann", keys::contains);
    String body =
        "{'system':'a','tools':[{'name':'b'}],'messages':[{'role':'user','content':'c'},"
            + "{'role':'assistant','content':'d'},{'role':'user','content':'%s'}]}";
    var first = ModelDocument.ofRequest(GuardedModelFixture.json(body.formatted("e")), clean);
    keys.addAll(first.cleanPartKeys(_ -> true));

    var next = GuardedModelFixture.json(body.formatted("f"));
    assertThat(ModelDocument.ofRequest(next, clean).messages())
        .extracting(it -> it.content().get(0).asText())
        .containsExactly("d", "f");
    var ofAnother = new ModelDocument.CleanParts("bob", keys::contains);
    assertThat(ModelDocument.ofRequest(next, ofAnother).messages()).hasSize(5);
  }

  @Test
  void aResentRequestIsRedactedAsAtFirst() {
    String body =
        "{'system':'Be brief.','tools':[{'name':'a'},{'name':'b','description':'%1$s'}],'messages':["
            + "{'role':'user','content':'hi'},{'role':'user','content':'%1$s'}%2$s]}";
    String thinking = ",{'type':'thinking','thinking':'" + ADA + "','signature':'s'}";
    for (String last : List.of("", "", thinking)) {
      var checked = fixture.request(ModelApi.ANTHROPIC, body.formatted(ADA, last));
      assertThat(text(checked)).isEqualTo(body.formatted(PSEUDONYM, ""));
      assertThat(places(checked)).contains("/messages/1/content");
    }
  }

  @Test
  void aFailedDetectorIsAskedOncePerRequestAndItsFailureIsNotCached() {
    fixture.checks = List.of(check("recorder", GuardrailAction.FLAG, "{}"));
    fixture.isDown = true;
    assertThat(fixture.chat("one", "two").refusal()).isPresent();
    fixture.onError = GuardrailAction.ALLOW;
    assertThat(fixture.chat("one", "two").refusal()).isEmpty();
    fixture.isDown = false;
    fixture.chat("one", "two");
    assertThat(fixture.read).containsExactly("one", "one", "one", "two");
  }

  @Test
  void theSizeLimitAppliesToEachMessage() {
    assertThat(fixture.chat("a ".repeat(450), "b ".repeat(450), "c ".repeat(450)).report())
        .isEmpty();
    var refused = fixture.chat("a", "b", "c ".repeat(501));
    assertThat(refused.refusal()).isPresent();
    assertThat(places(refused)).containsExactly("/messages/2");
  }

  @Test
  void anOldFindingIsRedactedAgainButReportedOnce() {
    assertThat(places(fixture.chat(ADA))).containsExactly("/messages/0/content");
    assertThat(places(fixture.chat(ADA))).as("not answered yet").hasSize(1);
    var next = fixture.chat(ADA, "ok", "go on");
    assertThat(next.report()).isEmpty();
    assertThat(text(next)).contains(PSEUDONYM).doesNotContain(ADA);
    assertThat(places(fixture.chat(ADA, "ok", ADA, "ok", "end")))
        .containsExactly("/messages/2/content");
    fixture.thread = "other";
    var elsewhere = fixture.chat(ADA, "ok", "go on");
    assertThat(places(elsewhere)).hasSize(1);
    assertThat(text(elsewhere)).doesNotContain(PSEUDONYM, ADA);
  }

  @Test
  void aBlockedMessageBlocksEveryLaterTurn() {
    fixture.checks = List.of(check("email", GuardrailAction.BLOCK, "{}"));
    fixture.job = Optional.of("a.job");
    fixture.isApproved = true;
    fixture.chat(ADA);
    fixture.isApproved = false;
    assertThat(fixture.chat(ADA, "ok", "go on").refusal()).isPresent();
  }

  @Test
  void anApprovalCoversThatMessageInThatJobOnly() {
    fixture.checks = List.of(check("email", GuardrailAction.ASK, "{}"));
    fixture.job = Optional.of("a.job");
    assertThat(fixture.chat(ADA).refusal()).isPresent();
    assertThat(fixture.chat(ADA, "ok", "go on").refusal()).isPresent();
    fixture.isApproved = true;
    assertThat(fixture.chat(ADA).refusal()).isEmpty();
    assertThat(
            fixture
                .response(ModelApi.CHAT, "{'text':'" + ADA + "'}")
                .report()
                .orElseThrow()
                .verdict())
        .isEqualTo(GuardrailReport.Verdict.HELD);
    fixture.isApproved = false;
    assertThat(fixture.chat(ADA, "ok", "go on").report()).isEmpty();
    assertThat(places(fixture.chat(ADA, "ok", ADA))).containsExactly("/messages/2/content");
    fixture.job = Optional.of("b.job");
    assertThat(fixture.chat(ADA, "ok", "go on").refusal()).isPresent();
  }

  @Test
  void aRequestAsksThePseudonymStoreOnceAndATokenCountNever() {
    String[] texts = IntStream.range(0, 50).mapToObj(i -> i + ADA).toArray(String[]::new);
    assertThat(text(fixture.chat(texts))).doesNotContain(ADA);
    fixture.countsTokens = true;
    assertThat(text(fixture.chat(texts))).doesNotContain(ADA);
    assertThat(fixture.pseudonyms.requests()).isEqualTo(1);
  }

  @Test
  void signedReasoningIsRemovedInsteadOfRedacted() {
    String thinking = "{'type':'thinking','thinking':'" + ADA + "','signature':'s'}";
    String claude = "{'messages':[{'role':'assistant','content':[%s]}]}";
    assertThat(
            text(
                fixture.request(
                    ModelApi.ANTHROPIC, claude.formatted(thinking + ",{'type':'tool_use'}"))))
        .isEqualTo(claude.formatted("{'type':'tool_use'}"));
    assertThat(
            fixture
                .response(ModelApi.ANTHROPIC, "{'content':[" + thinking + "]}")
                .content()
                .toString())
        .contains("removed by a guardrail")
        .doesNotContain("signature");
    String gemini =
        "{'contents':[{'role':'model','parts':[%s{'text':'a','thoughtSignature':'s'}]}]}";
    assertThat(
            text(
                fixture.request(
                    ModelApi.GEMINI, gemini.formatted("{'thought':true,'text':'" + ADA + "'},"))))
        .isEqualTo(gemini.formatted(""));
  }

  @Test
  void aReasoningItemKeepsOnlyOpenAisOwnEncryptedContent() {
    String item = "{'input':[{'type':'reasoning','summary':[{'text':'%s'}]%s}]}";
    String own = ",'encrypted_content':'gAAA'";
    String wrapped = own.replace("gAAA", new ReasoningSignature(ModelApi.ANTHROPIC, "s").wrap());
    assertThat(text(fixture.request(ModelApi.RESPONSES, item.formatted(ADA, own))))
        .isEqualTo(item.formatted(PSEUDONYM, own));
    assertThat(text(fixture.request(ModelApi.RESPONSES, item.formatted(ADA, wrapped))))
        .isEqualTo(item.formatted(PSEUDONYM, ""));
  }

  @Test
  void logprobsAreRemovedOnlyFromAResponseWithFindings() {
    String body =
        "{'candidates':[{%s'content':{'parts':[{'functionCall':{'args':{'logprobs':'%s'}}}]}}]}";
    String logprobs = "'logprobsResult':{'chosenCandidates':[{'token':'ada'}]},";
    assertThat(fixture.response(ModelApi.GEMINI, body.formatted(logprobs, "a")).content())
        .isEqualTo(json(body.formatted(logprobs, "a")).tree());
    assertThat(fixture.response(ModelApi.GEMINI, body.formatted(logprobs, ADA)).content())
        .isEqualTo(json(body.formatted("", PSEUDONYM)).tree());
  }
}

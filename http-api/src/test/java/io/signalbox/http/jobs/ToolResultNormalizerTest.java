package io.signalbox.http.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A framework's spelling of a result must not keep a restarted job from replaying a request. */
class ToolResultNormalizerTest {

  private static final String RESULT = "{'paid':'é'}";

  private static ModelRequestFingerprint fingerprint(String singleQuoted) {
    ObjectNode request = Json.object();
    ArrayNode messages = request.putArray("messages");
    messages.addObject().putArray("tool_calls").addObject().put("id", "c");
    messages
        .addObject()
        .put("role", "tool")
        .put("tool_call_id", "c")
        .put("content", singleQuoted.replace('\'', '"'));
    return ModelRequestFingerprint.of(request, Instant.EPOCH);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'paid': '\\u00e9'}",
        "{'result': {'paid': 'é'}}",
        "{'type':'text','text':'{\\'paid\\':\\'é\\'}','annotations':null}",
        "[{'type': 'text', 'text': '{\\'paid\\':\\'é\\'}'}]",
        "{'result':{'content':[{'type':'text','text':'{\\'paid\\':\\'é\\'}'}],'structuredContent':{'paid':'é'},'isError':false}}"
      })
  void aWrappedResultHasTheDigestOfTheResultAndKeepsItsFormerOne(String wrapped) {
    assertThat(fingerprint(wrapped).digest()).isEqualTo(fingerprint(RESULT).digest());
    assertThat(fingerprint(wrapped).formerDigest())
        .get()
        .isNotEqualTo(fingerprint(RESULT).digest());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        RESULT,
        "paid",
        "[]",
        "{'result': 1e99999999999}",
        "{'paid': 1} and more",
        "{'result':'a','total':2}",
        "{'type':'text','text':'a','author':'b'}",
        "{'content':['a'],'version':3}"
      })
  void anyOtherResultStaysAsItIs(String result) {
    assertThat(fingerprint(result).formerDigest()).isEmpty();
  }

  @Test
  void aResultBeyondTheLimitsOfUntrustedJsonIsNotParsed() {
    assertThat(fingerprint("[ ".repeat(513) + "]".repeat(513)).formerDigest()).isEmpty();
  }

  @Test
  void theOutputsOfAConversationThatTheProviderKeepsAreNormalizedToo() {
    assertThat(chained("[{\"type\":\"text\",\"text\":\"paid\"}]")).isEqualTo(chained("paid"));
    assertThat(chained("refused")).isNotEqualTo(chained("paid"));
  }

  private static String chained(String output) {
    ObjectNode body = Json.object().put("model", "m").put("previous_response_id", "resp_1");
    body.putArray("input")
        .addObject()
        .put("type", "function_call_output")
        .put("call_id", "c")
        .put("output", output);
    return ModelRequestFingerprint.of(
            new ClientRequest(ModelApi.RESPONSES, "m", false, RawJson.of(body), Map.of()),
            Instant.EPOCH)
        .digest();
  }
}

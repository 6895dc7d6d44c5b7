package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Error responses carry a code in addition to their existing fields. */
class ProblemCodesTest {
  @Test
  void aProblemKeepsItsTypeAndGainsTheCodeOfItsRefusal() {
    JsonNode problem = render(new Refusal.NotFound("x").withCode(ErrorCode.RUN_NOT_FOUND));
    assertThat(problem.path("code").asText()).isEqualTo("run_not_found");
    assertThat(problem.path("type").asText()).isEqualTo("urn:signalbox:problem:not-found");
  }

  @Test
  void aRefusalFromAnotherVersionGetsTheGeneralCode() {
    assertThat(render(new Refusal.NotFound("x", Optional.empty())).path("code").asText())
        .isEqualTo("not_found");
    assertThat(render(new Refusal.NotFound("x", Optional.of("new"))).path("code").asText())
        .isEqualTo("not_found");
  }

  @Test
  void theTitleIsTheStandardPhraseOfTheStatus() {
    assertThat(render(new Refusal.Conflict("x")).path("title").asText()).isEqualTo("Conflict");
    assertThat(render(new Refusal.NotAllowed("x", "r")).path("title").asText())
        .isEqualTo("Forbidden");
  }

  @Test
  void anUnknownPathHasItsOwnCode() {
    assertThat(TestHttpServer.post("/v1/no-such-path", "{}").body().path("code").asText())
        .isEqualTo("endpoint_not_found");
  }

  @Test
  void theOpenAiFormatKeepsItsOwnCode() {
    JsonNode error = TestHttpServer.post("/v1/chat/completions", "{").body().path("error");
    assertThat(error.path("code").asText()).isEqualTo("invalid_request");
    assertThat(error.path("signalbox_code").asText()).isEqualTo("malformed_request");
  }

  private static JsonNode render(Refusal refusal) {
    return ProblemMapper.toProblem(refusal).toResponse("/").body().orElseThrow();
  }
}

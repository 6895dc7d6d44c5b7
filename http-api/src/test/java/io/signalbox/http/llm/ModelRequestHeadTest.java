package io.signalbox.http.llm;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.llm.error.ModelPaths;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelRequestHeadTest {
  @ParameterizedTest
  @CsvSource({
    "/chat/completions?a=b, /v1/chat/completions?a=b",
    "/jobs/7/audio/speech, /jobs/7/v1/audio/speech",
    "/messages/count_tokens, /v1/messages/count_tokens",
    "/models/a/b:generateContent, /v1/models/a/b:generateContent",
    "/v2/rerank, /v1/rerank",
    "/crm/mcp/?search=true, /mcp/crm?search=true",
    "/toolset/a/mcp, /mcp/toolsets/a",
    "/jobs/7/mcp, /jobs/7/mcp",
    "/a2a/mcp, /a2a/mcp",
    "/openai/deployments/a/embeddings?onBehalfOf=c, /v1/embeddings?onBehalfOf=c&deployment=a",
    "/openai/v1/keys, /openai/v1/keys",
    "/v2/models, /v2/models",
    "/jobs/models, /jobs/models",
    "/keys, /keys"
  })
  void onlyModelEndpointsGetTheirVersion(String sent, String routed) {
    assertThat(ModelPaths.withVersion(HttpRequest.POST(sent)).getUri()).hasToString(routed);
  }

  @Test
  void aBrowserGetsThePageOfTheConsole() {
    HttpRequest list = HttpRequest.GET("/models");

    assertThat(ModelPaths.withVersion(list).getUri().path()).isEqualTo("/v1/models");
    assertThat(
            ModelPaths.withVersion(list.addHeader(RawHeader.create("Accept", "text/html,*/*")))
                .getUri()
                .path())
        .isEqualTo("/models");
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/files/f1/content, Files",
    "/upload/v1beta/files, Files",
    "/batches, Batch",
    "/gemini/v1beta/interactions, Interactions",
    "/v1/messages/batches, Batch",
    "/jobs/7/v1/realtime, Realtime"
  })
  void anUnsupportedApiIsNamed(String path, String name) {
    assertThat(ModelPaths.findUnsupported(HttpRequest.POST(path)).orElseThrow())
        .hasMessageContaining("The " + name + " API");
  }
}

package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BedrockModelTest extends HttpProviderContract {
  private static final String CALL =
      "{'toolUse':{'toolUseId':'tooluse_1','name':'github_get-diff','input':{'number':7,'how':{'tone':'kind'}}}}";

  private static String body(String content, String reason) {
    return ModelRequestFixtures.json(
            "{'output':{'message':{'role':'assistant','content':[%s]}},'stopReason':'%s','usage':{'inputTokens':12,'outputTokens':3,'totalTokens':15},'metrics':{'latencyMs':9}}"
                .formatted(content, reason))
        .toString();
  }

  @Override
  String provider() {
    return "bedrock";
  }

  @Override
  String path() {
    return "";
  }

  @Override
  String textBody() {
    return body("{'text':'fine'}", "end_turn");
  }

  @Override
  String toolCallBody() {
    return body(CALL, "tool_use");
  }

  @Override
  String cutBody() {
    return body("{'text':'It is'}", "max_tokens");
  }

  @Override
  String emptyBody() {
    return body("", "end_turn");
  }

  @Override
  String thoughtfulBody() {
    return body(thought() + "," + CALL, "tool_use");
  }

  @Override
  String thought() {
    return ModelRequestFixtures.json(
            "{'reasoningContent':{'reasoningText':{'text':'hm','signature':'c2ln'}}}")
        .toString();
  }

  @Test
  void withoutAnApiKeyRequestsAreSigned() throws InterruptedException {
    settings = "bedrock { api-key = \"\", access-key-id = id, secret-access-key = secret }";
    assertThat(sent().headers().get("Authorization")).startsWith("AWS4-HMAC-SHA256 Credential=id/");
  }
}

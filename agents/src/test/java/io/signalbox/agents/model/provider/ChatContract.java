package io.signalbox.agents.model.provider;

/** Contract tests for providers that use the chat completions format. */
abstract class ChatContract extends HttpProviderContract {
  static final String BODY =
      """
      {"id":"chatcmpl-1","object":"chat.completion","created":1700000000,"model":"some-model",
       "choices":[{"index":0,"message":%s,"logprobs":null,"finish_reason":"%s"}],
       "usage":{"prompt_tokens":12,"completion_tokens":3,"total_tokens":15}}
      """;

  static final String CALL =
      "\"function\":{\"name\":\"github_get-diff\",\"arguments\":\"{\\\"number\\\":7}\"}";

  @Override
  String path() {
    return "/v1";
  }

  @Override
  String textBody() {
    return BODY.formatted("{\"role\":\"assistant\",\"content\":\"fine\",\"refusal\":null}", "stop");
  }

  @Override
  String toolCallBody() {
    return BODY.formatted(
        """
        {"role":"assistant","content":null,"tool_calls":[{"id":"call_1","type":"function",
         "function":{"name":"github_get-diff","arguments":"{\\"number\\":7,\\"how\\":{\\"tone\\":\\"kind\\"}}"}}]}
        """,
        "tool_calls");
  }

  @Override
  String cutBody() {
    return BODY.formatted("{\"role\":\"assistant\",\"content\":\"It is\"}", "length");
  }

  @Override
  String emptyBody() {
    return BODY.formatted("{\"role\":\"assistant\",\"content\":\"\"}", "stop");
  }

  @Override
  String thoughtfulBody() {
    return BODY.formatted(
        "{\"role\":\"assistant\",\"content\":\"\",\"reasoning_content\":\"the diff first\","
            + "\"tool_calls\":[{\"id\":\"c\",\"type\":\"function\","
            + CALL
            + ",\"extra_content\":{\"sign\":\"c2ln\"}}]}",
        "tool_calls");
  }

  @Override
  String thought() {
    return "\"reasoning_content\":\"the diff first\"";
  }
}

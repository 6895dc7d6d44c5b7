package io.signalbox.journey;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A stand-in for a model in OpenAI's wire format: each answer draws 100 tokens, a dollar at its
 * price.
 */
record Thinker(Outside outside) {
  static Thinker open() {
    try {
      return new Thinker(Outside.open());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String settings() {
    return "signalbox.agents { sessions.retries = 0, models { openai.base-url = \"%s\", prices { \"openai/m\" { input = 10000, output = 10000 } } } }"
        .formatted(outside.url());
  }

  void answers(Outside.Behaviour behaviour) {
    outside.on("/chat", behaviour);
  }

  String lastPrompt() {
    return outside.received("/chat").getLast().body();
  }

  static Outside.Said says(String text) throws IOException {
    return message("{content: '" + text + "'}");
  }

  static Outside.Said calls(String tool, String arguments) throws IOException {
    return message(
        "{tool_calls: [{function: {name: %s, arguments: '%s'}}]}"
            .formatted(tool, Client.yaml(arguments)));
  }

  static Outside.Said message(String yaml) throws IOException {
    return Outside.Said.json(
        200,
        Client.yaml(
                "{choices: [{finish_reason: stop, message: %s}], usage: {prompt_tokens: 90, completion_tokens: 10}}"
                    .formatted(yaml))
            .toString());
  }
}

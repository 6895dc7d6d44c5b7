package io.signalbox.journey;

import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** A stub model in OpenAI's wire format. Each response uses 100 tokens, which cost one dollar. */
record StubOpenAiModel(RecordingService outside) {
  static StubOpenAiModel open() {
    try {
      return new StubOpenAiModel(RecordingService.open());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String settings() {
    return "signalbox.agents { sessions.retries = 0, models { openai.base-url = \"%s\", prices { \"openai/m\" { input = 10000, output = 10000 } } } }"
        .formatted(outside.url());
  }

  /** Sets the answers. A hosted agent's request must first pass {@link StrictChatModel}. */
  void answers(RecordingService.Behaviour behaviour) {
    outside.on(
        "/chat",
        it -> {
          Optional<RecordingService.Said> refusal =
              it.body().contains("<outside-ID>")
                  ? StrictChatModel.findRefusal(Json.MAPPER.readTree(it.body()), 128_000)
                  : Optional.empty();
          return refusal.isPresent() ? refusal.get() : behaviour.answer(it);
        });
  }

  String lastPrompt() {
    return outside.received("/chat").getLast().body();
  }

  static RecordingService.Said says(String text) throws IOException {
    return message("{content: '" + text + "'}");
  }

  /** Returns a stream of which 40 input tokens came from the cache. */
  static RecordingService.Said streams(String text) throws IOException {
    String chunk =
        """
        {id: reply-1, model: m-1, choices: [{index: 0, delta: {content: '%s'}, finish_reason: stop}],
         usage: {prompt_tokens: 90, completion_tokens: 10, prompt_tokens_details: {cached_tokens: 40}}}
        """
            .formatted(text);
    return new RecordingService.Said(
        200, "text/event-stream", "data: " + Client.yaml(chunk) + "\n\ndata: [DONE]\n\n");
  }

  static RecordingService.Said calls(String tool, String arguments) throws IOException {
    return message(
        "{tool_calls: [{function: {name: %s, arguments: '%s'}}]}"
            .formatted(tool, Client.yaml(arguments)));
  }

  static RecordingService.Said message(String yaml) throws IOException {
    return RecordingService.Said.json(
        200,
        Client.yaml(
                "{choices: [{finish_reason: stop, message: %s}], usage: {prompt_tokens: 90, completion_tokens: 10}}"
                    .formatted(yaml))
            .toString());
  }
}

package io.signalbox.formats;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.ModelApi;
import java.util.Optional;

/** A tool that a request offers to the model. */
public sealed interface PromptTool {
  /**
   * A function that the client executes.
   *
   * @param parameters the JSON Schema of the arguments
   * @param strict whether the provider must enforce the schema
   */
  record Function(
      String name,
      String description,
      JsonNode parameters,
      boolean strict,
      Optional<CacheMarker> cache)
      implements PromptTool {}

  /**
   * A tool that only one API defines, such as a web search that runs at the provider.
   *
   * @param definition the tool as the client wrote it
   */
  record Native(ModelApi api, String type, JsonNode definition) implements PromptTool {}
}

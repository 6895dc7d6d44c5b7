package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.codec.ProviderToolFinder;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Decides which of a provider's own tools a replay's live request may offer. The provider executes
 * them for real, so an unknown one is refused. It is pure.
 */
final class ReplayedProviderTools {
  /** These reach nothing outside the response. */
  private static final Pattern SELF_CONTAINED =
      Pattern.compile("(?i)tool_search|code_?(interpreter|execution)|image_generation|fallbacks");

  private static final Pattern READING =
      Pattern.compile(
          "(?i)(web|file|google|x)_?search(_retrieval)?|web_?fetch|url_?context|cached_content");

  private ReplayedProviderTools() {}

  /** Returns why the request must not be sent, if there is a reason. */
  static Optional<String> findRefusal(ModelApi api, RawJson request, BooleanSupplier liveReads) {
    for (String type : ProviderToolFinder.find(api, request)) {
      if (READING.matcher(type).matches()) {
        if (!liveReads.getAsBoolean()) {
          return Optional.of(
              "The request uses %s, with which the provider would read live data. Replay it with liveReads or with the recorded model."
                  .formatted(type));
        }
      } else if (!SELF_CONTAINED.matcher(type).matches()
          || (type.equals("code_interpreter") && leavesSandbox(request.tree()))) {
        return Optional.of(
            "The request uses %s, which the provider would execute for real. Replay it with the recorded model."
                .formatted(type));
      }
    }
    return Optional.empty();
  }

  /** Code can change the files of an existing container, and call hosts if it has a network. */
  private static boolean leavesSandbox(JsonNode request) {
    return request.findParents("container").stream()
        .filter(it -> it.path("type").asText().startsWith("code_interpreter"))
        .map(it -> it.get("container"))
        .anyMatch(
            it ->
                it.isTextual()
                    || (it.hasNonNull("network_policy")
                        && !it.at("/network_policy/type").asText().equals("disabled")));
  }
}

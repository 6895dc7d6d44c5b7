package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.codec.ReplyRewriter.Sequel;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Set;
import java.util.stream.Stream;

/** Reads whether a request of any API accepts free text as its reply. All methods are pure. */
public final class ReplyContract {
  private static final Set<String> OPTIONAL_CHOICES = Set.of("", "auto", "none");

  private ReplyContract() {}

  /**
   * Returns what follows a reply to this request whose calls are all denied.
   *
   * @param canContinue whether the client asks its model again after a call of an unknown tool
   */
  public static Sequel sequel(ClientRequest request, boolean canContinue) {
    Sequel usual = canContinue ? LocalCallHistory.sequel(request) : Sequel.END_TURN;
    if (usual != Sequel.CONTINUE && requiresJson(request.body())) {
      return Sequel.REQUIRE_JSON;
    }
    return requiresCall(request.body()) ? Sequel.REQUIRE_CALL : usual;
  }

  private static boolean requiresCall(RawJson body) {
    return Stream.of("tool_choice", "function_call")
            .map(body::field)
            .map(ReplyContract::mode)
            .anyMatch(it -> !OPTIONAL_CHOICES.contains(it))
        || Stream.of("toolConfig", "tool_config")
            .anyMatch(it -> body.field(it).findPath("mode").asText().equalsIgnoreCase("any"));
  }

  /** A choice is a word, a list of allowed tools with a mode, an object with a type, or a name. */
  private static String mode(JsonNode choice) {
    return choice.isObject()
        ? choice
            .findPath("mode")
            .asText(choice.path("type").asText(choice.has("name") ? "function" : ""))
        : choice.asText("");
  }

  private static boolean requiresJson(RawJson body) {
    return Stream.of(
                body.field("response_format"),
                body.field("text").path("format"),
                body.field("output_config").path("format"),
                body.field("output_format"))
            .anyMatch(it -> it.path("type").asText().startsWith("json"))
        || Stream.of("generationConfig", "generation_config")
            .map(body::field)
            .flatMap(it -> Stream.of(it.path("responseMimeType"), it.path("response_mime_type")))
            .anyMatch(it -> it.isTextual() && !it.asText().equals("text/plain"));
  }
}

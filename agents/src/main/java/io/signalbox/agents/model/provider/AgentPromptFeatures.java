package io.signalbox.agents.model.provider;

import io.signalbox.protocol.agent.Attachment;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The optional parts of an agent's prompt. Few providers state what a model accepts, so a request
 * begins with all of them, and loses one whenever the provider rejects it for that part. A rejected
 * request costs nothing.
 *
 * @param schema whether the provider is asked to enforce the output schema
 * @param reasoning whether earlier reasoning and its signatures are sent back
 */
record AgentPromptFeatures(boolean schema, boolean reasoning, FileKinds files) {
  static final AgentPromptFeatures ALL = new AgentPromptFeatures(true, true, FileKinds.ALL);

  /** OpenRouter answers 404 and llama.cpp 500 if a model takes no images. */
  private static final Set<Integer> REJECTIONS = Set.of(400, 404, 415, 422, 500);

  private static final Pattern ABOUT_SCHEMA =
      Pattern.compile(
          "(?i)schema|response.?format|text.?format|output.?(format|config)|json.?(mode|object)"
              + "|grammar|structured|response.?mime|\\bformat\\b");
  private static final Pattern ABOUT_REASONING =
      Pattern.compile("(?i)signature|encrypted.content|thinking.{0,3} block");
  private static final Pattern ABOUT_FILES =
      Pattern.compile(
          "(?i)image|media|\\bfile|document|pdf|audio|video|vision|modal|mime|base64|download"
              + "|content.{0,30}(type|string)");

  /** The attachments that are sent, from the most to the fewest. The others are only named. */
  enum FileKinds {
    ALL,
    IMAGES_AND_PDF,
    IMAGES,
    NONE;

    boolean includes(Attachment file) {
      boolean isImage = file.mediaType().matches("image/(png|jpe?g|gif|webp)");
      return switch (this) {
        case ALL -> true;
        case IMAGES_AND_PDF -> isImage || file.mediaType().equals("application/pdf");
        case IMAGES -> isImage;
        case NONE -> false;
      };
    }
  }

  /** Returns the features without the one that the provider has rejected, if there is one. */
  Optional<AgentPromptFeatures> after(ProviderCallException error, ModelRequest request) {
    if (error.tokens().isPresent() || !REJECTIONS.contains(error.failure().status())) {
      return Optional.empty();
    }
    String text = error.errorText();
    if (schema && request.agent().outputSchema().isPresent() && ABOUT_SCHEMA.matcher(text).find()) {
      return Optional.of(new AgentPromptFeatures(false, reasoning, files));
    }
    if (reasoning
        && ABOUT_REASONING.matcher(text).find()
        && request.messages().stream()
            .anyMatch(it -> it instanceof PromptMessage.Agent own && own.attached().isPresent())) {
      return Optional.of(new AgentPromptFeatures(schema, false, files));
    }
    long sent = request.attachments().filter(files::includes).count();
    return Stream.of(FileKinds.values())
        .filter(_ -> ABOUT_FILES.matcher(text).find())
        .filter(it -> request.attachments().filter(it::includes).count() < sent)
        .findFirst()
        .map(it -> new AgentPromptFeatures(schema, reasoning, it));
  }
}

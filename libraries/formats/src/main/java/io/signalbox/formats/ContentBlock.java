package io.signalbox.formats;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.Optional;

/** One part of a message or of a reply. */
public sealed interface ContentBlock {
  /** Plain text. */
  record Text(String text, Optional<CacheMarker> cache) implements ContentBlock {
    public Text(String text) {
      this(text, Optional.empty());
    }
  }

  /**
   * An image, a document, or an audio or video file.
   *
   * @param mediaType such as {@code image/png}; for a URL it may be only {@code image/*}, and it is
   *     {@code application/octet-stream} if nothing is known
   * @param detail OpenAI's resolution hint for images
   */
  record Media(
      String mediaType,
      MediaSource source,
      Optional<String> filename,
      Optional<String> detail,
      Optional<CacheMarker> cache)
      implements ContentBlock {
    /** Creates a file without a detail level or a cache marker. */
    public static Media of(String mediaType, MediaSource source, Optional<String> filename) {
      return new Media(mediaType, source, filename, Optional.empty(), Optional.empty());
    }

    public boolean isImage() {
      return mediaType.startsWith("image/");
    }
  }

  /** Where the bytes of a {@link Media} block are. */
  sealed interface MediaSource {
    /** The bytes are in the request, in standard Base64. */
    record Inline(String base64) implements MediaSource {}

    /** The provider downloads the bytes. The gateway never does. */
    record Url(String url) implements MediaSource {}

    /** The bytes were uploaded to a provider of this API. */
    record Uploaded(ModelApi api, String fileId) implements MediaSource {}
  }

  /**
   * The model's request to call a function.
   *
   * @param id never empty; a decoder makes one up if the API has none
   * @param arguments JSON text as the model wrote it, which may be invalid
   */
  record ToolCall(String id, String name, String arguments, Optional<CacheMarker> cache)
      implements ContentBlock {
    public ToolCall(String id, String name, String arguments) {
      this(id, name, arguments, Optional.empty());
    }
  }

  /**
   * The result of a {@link ToolCall}.
   *
   * @param content text and media
   */
  record ToolResult(
      String callId, List<ContentBlock> content, boolean failed, Optional<CacheMarker> cache)
      implements ContentBlock {
    public ToolResult {
      content = List.copyOf(content);
    }
  }

  /**
   * The model's reasoning. Its text and signature must survive the trip through any client, because
   * providers require them in the next turn. Gemini signs other parts instead, so its signature is
   * a block without text directly before the signed part.
   *
   * @param text empty if the provider reveals none
   */
  record Reasoning(String text, Optional<ReasoningSignature> signature) implements ContentBlock {}

  /** The model's explanation of why it declined. */
  record Refusal(String text) implements ContentBlock {}

  /**
   * A block that only one API defines, such as the record of a web search at the provider.
   *
   * @param value the block as it was written
   */
  record Native(ModelApi api, String type, JsonNode value) implements ContentBlock {}
}

package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Set;

/**
 * Estimates sizes in tokens without a model's tokenizer and without loading blobs, and shortens
 * text to such a size. An overflow corrects an estimate that is too low. All methods are pure.
 */
final class PromptTokens {
  /** The overhead of one message or one pair of delimiters. */
  static final int OVERHEAD = 20;

  private static final int QUARTERS = 4;
  private static final int MIN_FILE_TOKENS = 1_500;

  /** A large image takes few more tokens, but requests also have a limit in bytes. */
  private static final int IMAGE_BYTES_PER_TOKEN = 400;

  private static final int DOCUMENT_BYTES_PER_TOKEN = 100;

  static int of(String text) {
    long quarters = 0;
    for (int i = 0; i < text.length(); i++) {
      quarters += quarters(text.charAt(i));
    }
    return (int) Math.ceilDiv(quarters, QUARTERS);
  }

  private static int quarters(char it) {
    return it < 0x80 ? 1 : it < 0x800 ? 2 : QUARTERS;
  }

  /** Returns the size of a value, which may hold blob references and files. */
  static int of(JsonNode value) {
    if (!value.isContainerNode()) {
      return BlobReference.of(value)
          .map(it -> (int) (it.bytes() / QUARTERS))
          .orElseGet(() -> of(value.asText()) + 1);
    }
    if (value.isArray()) {
      return value.valueStream().mapToInt(PromptTokens::of).sum();
    }
    String type = value.path("mediaType").asText(value.path("mimeType").asText());
    int tokens = 0;
    for (var it : value.properties()) {
      int size = of(it.getValue());
      boolean isFile = !type.isEmpty() && Set.of("data", "blob", "raw").contains(it.getKey());
      tokens += isFile ? ofFile(type, (long) size * QUARTERS) : of(it.getKey()) + size;
    }
    return tokens;
  }

  static int of(Attachment file) {
    return ofFile(file.mediaType(), file.data().orElse("").length());
  }

  private static int ofFile(String type, long base64Length) {
    if (type.startsWith("text/") || type.endsWith("json") || type.endsWith("xml")) {
      return (int) (base64Length / 5);
    }
    int bytesPerToken =
        type.startsWith("image/") ? IMAGE_BYTES_PER_TOKEN : DOCUMENT_BYTES_PER_TOKEN;
    return (int) Math.max(MIN_FILE_TOKENS, base64Length / bytesPerToken);
  }

  static int of(List<ToolDefinition> tools) {
    return tools.stream()
        .mapToInt(it -> OVERHEAD + of(it.description()) + of(it.parameters()))
        .sum();
  }

  static int of(ModelRequest request) {
    int tokens = of(request.system()) + of(request.tools());
    for (PromptMessage message : request.messages()) {
      tokens +=
          switch (message) {
            case PromptMessage.User it -> of(it.text());
            case PromptMessage.Tool it -> of(it.textWithNotice());
            case PromptMessage.Agent it ->
                of(it.text())
                    + it.calls().stream().mapToInt(call -> OVERHEAD + of(call.arguments())).sum()
                    + it.attached().map(PromptTokens::of).orElse(0);
          };
    }
    return tokens + request.attachments().mapToInt(PromptTokens::of).sum();
  }

  /** Returns the text, or its beginning and its end with a note about the omitted part. */
  static String shorten(String text, int maxTokens) {
    if (of(text) <= maxTokens) {
      return text;
    }
    int head = 0;
    for (long left = maxTokens * 3L; left > 0; head++) {
      left -= quarters(text.charAt(head));
    }
    int tail = text.length();
    for (long left = maxTokens; left > 0 && tail > head; tail--) {
      left -= quarters(text.charAt(tail - 1));
    }
    head -= head > 0 && Character.isHighSurrogate(text.charAt(head - 1)) ? 1 : 0;
    tail += tail < text.length() && Character.isLowSurrogate(text.charAt(tail)) ? 1 : 0;
    return "%s… [%d characters left out] …%s"
        .formatted(text.substring(0, head), tail - head, text.substring(tail));
  }

  /** Divides a number of tokens among texts. All methods are pure. */
  static final class TokenShares {
    /** Returns the texts within the total. Short ones stay whole, and long ones share the rest. */
    static List<String> shorten(List<String> texts, int totalTokens) {
      int[] sizes = texts.stream().mapToInt(PromptTokens::of).sorted().toArray();
      int left = totalTokens;
      for (int i = 0; i < sizes.length; i++) {
        int share = Math.max(0, left / (sizes.length - i));
        if (sizes[i] > share) {
          return texts.stream().map(it -> PromptTokens.shorten(it, share)).toList();
        }
        left -= sizes[i];
      }
      return texts;
    }
  }
}

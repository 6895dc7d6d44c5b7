package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.protocol.JsonDigest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Converts the tool names and call ids of one request. Anthropic allows longer names than other
 * APIs, and fewer characters in ids. Both conversions are reversed on the way back.
 */
final class AnthropicToolNames {
  private static final int MAX_NAME_LENGTH = 64;
  private static final int DIGEST_LENGTH = 8;
  private static final String ENCODED_ID = "toolu_b64_";
  private static final Pattern VALID_ID = Pattern.compile("[A-Za-z0-9_-]+");

  private final Map<String, String> clientNames = new HashMap<>();

  /** Returns a name that every provider accepts. */
  String toProviderName(String name) {
    if (name.length() <= MAX_NAME_LENGTH) {
      return name;
    }
    String digest = JsonDigest.of(TextNode.valueOf(name)).substring(0, DIGEST_LENGTH);
    String shortened = name.substring(0, MAX_NAME_LENGTH - DIGEST_LENGTH - 1) + "_" + digest;
    clientNames.put(shortened, name);
    return shortened;
  }

  /** Returns the id as the provider wrote it. */
  static String toProviderId(String id) {
    if (!id.startsWith(ENCODED_ID)) {
      return id;
    }
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(id.substring(ENCODED_ID.length()));
      return bytes.length == 0 ? id : new String(bytes, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      return id;
    }
  }

  /** Returns the call with the client's name, and with an id that Anthropic accepts later. */
  ContentBlock.ToolCall toClient(ContentBlock.ToolCall call) {
    String id = call.id();
    if (!VALID_ID.matcher(id).matches()) {
      byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
      id = ENCODED_ID + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
    return new ContentBlock.ToolCall(
        id, clientNames.getOrDefault(call.name(), call.name()), call.arguments());
  }
}

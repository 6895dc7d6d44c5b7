package io.signalbox.formats;

import io.signalbox.protocol.llm.ModelApi;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Opaque data that a provider attaches to reasoning and wants back in the next turn. Only its
 * issuer can use it, so it is wrapped while a client of another API carries it.
 *
 * @param issuer the API of the provider; Claude's signatures have {@code ANTHROPIC} on Bedrock too
 * @param redacted whether the value is the encrypted reasoning itself, as in Anthropic's {@code
 *     redacted_thinking}
 */
public record ReasoningSignature(ModelApi issuer, String value, boolean redacted) {
  /** Every wrapped signature starts with these characters, which are Base64 for "signalbox". */
  public static final String WRAPPED_PREFIX = "c2lnbmFsYm94";

  private static final Pattern UNWRAPPED =
      Pattern.compile("signalbox:([a-z]+):([rs]):(.*)", Pattern.DOTALL);

  public ReasoningSignature(ModelApi issuer, String value) {
    this(issuer, value, false);
  }

  /** Returns the text for the signature field of a client that speaks the given API. */
  public String toWire(ModelApi client) {
    return client == issuer ? value : wrap();
  }

  /** Returns Base64 text that names the issuer, because Gemini's clients accept only Base64. */
  public String wrap() {
    String text = "signalbox:" + issuer.id() + (redacted ? ":r:" : ":s:") + value;
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads a client's signature field. Text that is not wrapped belongs to the client's own API. */
  public static ReasoningSignature fromWire(ModelApi client, String text) {
    return unwrap(text).orElseGet(() -> new ReasoningSignature(client, text));
  }

  /** Reverses {@link #wrap}. Some clients send Base64 back in the URL-safe alphabet. */
  public static Optional<ReasoningSignature> unwrap(String text) {
    if (!text.startsWith(WRAPPED_PREFIX)) {
      return Optional.empty();
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
      Matcher parts = UNWRAPPED.matcher(new String(bytes, StandardCharsets.UTF_8));
      return parts.matches()
          ? ModelApi.parse(parts.group(1))
              .map(it -> new ReasoningSignature(it, parts.group(3), parts.group(2).equals("r")))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}

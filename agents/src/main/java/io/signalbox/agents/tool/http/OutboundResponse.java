package io.signalbox.agents.tool.http;

import io.signalbox.agents.tool.support.ErrorExcerpt;
import java.net.http.HttpHeaders;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/** The complete response to an outbound HTTP request. */
public record OutboundResponse(int status, HttpHeaders headers, ByteString body) {
  private static final Pattern CHARSET =
      Pattern.compile("charset\\s*=\\s*\"?([^\";\\s]+)", Pattern.CASE_INSENSITIVE);

  private static final Pattern BINARY =
      Pattern.compile("(image/(?!svg)|audio/|video/|font/|application/(pdf|zip|gzip)$).*");

  public boolean isSuccess() {
    return status >= 200 && status < 300;
  }

  public String mediaType() {
    var type = headers.firstValue("content-type").orElse("");
    int end = type.indexOf(';');
    return (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
  }

  public boolean isJson() {
    return mediaType().endsWith("/json") || mediaType().endsWith("+json");
  }

  public String text() {
    return body.decodeString(charset());
  }

  /**
   * Returns the body if it is text. Binary media types never are, and for other types the bytes
   * decide.
   */
  Optional<String> textIfReadable() {
    if (BINARY.matcher(mediaType()).matches()) {
      return Optional.empty();
    }
    boolean declaredAsText = mediaType().startsWith("text/") || mediaType().endsWith("xml");
    try {
      var text = charset().newDecoder().decode(body.asByteBuffer()).toString();
      return Optional.of(text).filter(it -> declaredAsText || it.indexOf('\0') < 0);
    } catch (CharacterCodingException _) {
      return declaredAsText
          ? Optional.of(body.decodeString(StandardCharsets.ISO_8859_1))
          : Optional.empty();
    }
  }

  public String excerpt() {
    return ErrorExcerpt.of(body.take(2_000).decodeString(charset()));
  }

  Charset charset() {
    var declared = CHARSET.matcher(headers.firstValue("content-type").orElse(""));
    return declared.find() && Charset.isSupported(declared.group(1))
        ? Charset.forName(declared.group(1))
        : StandardCharsets.UTF_8;
  }
}

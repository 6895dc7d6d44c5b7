package io.signalbox.cli;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Decodes the bytes of a file as Unicode text, and refuses every encoding that it would guess. */
public final class TextDecoder {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private TextDecoder() {}

  /** Returns the text without its byte order mark. {@code source} names it in the error. */
  public static String decode(byte[] bytes, String source) throws CliException {
    Charset charset = detect(bytes);
    CharBuffer decoded = CharBuffer.allocate(bytes.length);
    CoderResult result = charset.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true);
    String text = decoded.flip().toString();
    if (result.isError()) {
      throw CliException.local(
          "%s:%d: The text is not valid %s. It may be in Windows-1252 or another older encoding."
              .formatted(source, (text + ".").lines().count(), charset.name()),
          "Save it as UTF-8.");
    }
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  /** Without a byte order mark, the zero bytes of a first ASCII character show the encoding. */
  private static Charset detect(byte[] bytes) {
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(4, bytes.length));
    if (start.matches("0000feff|000000..")) {
      return StandardCharsets.UTF_32BE;
    }
    if (start.matches("fffe0000|..000000")) {
      return StandardCharsets.UTF_32LE;
    }
    if (start.matches("(feff|00..).*")) {
      return StandardCharsets.UTF_16BE;
    }
    return start.matches("(fffe|..00).*") ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
  }
}

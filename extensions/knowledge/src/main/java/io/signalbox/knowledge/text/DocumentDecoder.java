package io.signalbox.knowledge.text;

import io.signalbox.protocol.RefusalException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decodes a text file. The evidence counts in this order: a byte order mark, valid UTF-8, the
 * encoding that the sender names, the one that the file declares, and the statistics of its bytes.
 * No byte is ever replaced: a file that cannot be decoded with confidence is refused.
 */
public final class DocumentDecoder {
  static final String REMEDY =
      " Save it as UTF-8, or name its encoding in the upload, as in `Content-Type: text/plain;"
          + " charset=windows-1251`.";
  private static final Pattern NAMED = Pattern.compile("(?i);\\s*charset\\s*=\\s*\"?([\\w.:-]+)");
  private static final Pattern DECLARED =
      Pattern.compile(
          "(?i)(?:<meta\\s[^>]{0,200}?charset\\s*=|<\\?xml\\s[^>]{0,100}?encoding\\s*=|-\\*-[^\\n]{0,60}?coding:)"
              + "\\s*[\"']?([\\w.:-]+)");
  private static final Pattern UTF_8_SEQUENCE =
      Pattern.compile("[\\xC2-\\xDF][\\x80-\\xBF]|[\\xE0-\\xEF][\\x80-\\xBF]{2}");

  /** Files with these labels are written in the larger encodings that extend them. */
  private static final Map<String, String> SUPERSETS =
      Map.of(
          "US-ASCII", "windows-1252",
          "ISO-8859-1", "windows-1252",
          "ISO-8859-9", "windows-1254",
          "GB2312", "GB18030",
          "GBK", "GB18030",
          "Shift_JIS", "windows-31j",
          "EUC-KR", "x-windows-949",
          "Big5", "x-windows-950",
          "TIS-620", "x-windows-874");

  /** A decoded text. {@code detected} tells that its encoding was inferred from statistics. */
  public record DecodedText(String text, Charset charset, boolean detected) {}

  private DocumentDecoder() {}

  /** Decodes the content. {@code contentType} is the sender's header, and may be empty. */
  public static DecodedText decode(byte[] content, String contentType) {
    DecodedText decoded = choose(content, contentType);
    if (decoded.text().indexOf(0) >= 0) {
      throw RefusalException.invalid(
          "The document contains NUL bytes, so it is not text; save it as UTF-8.");
    }
    return decoded.text().startsWith("\uFEFF")
        ? new DecodedText(decoded.text().substring(1), decoded.charset(), decoded.detected())
        : decoded;
  }

  private static DecodedText choose(byte[] content, String contentType) {
    String head = head(content);
    Optional<Charset> unicode = findUnicode(head);
    if (unicode.isPresent()) {
      return attempt(content, unicode.get()).orElseThrow(() -> malformed(content, unicode.get()));
    }
    List<String> labels =
        Stream.of(NAMED.matcher(contentType), DECLARED.matcher(head))
            .filter(Matcher::find)
            .map(it -> it.group(1))
            .toList();
    List<Charset> charsets = labels.stream().flatMap(it -> forLabel(it).stream()).toList();
    Optional<DecodedText> labelled =
        charsets.stream()
            // A declaration that could be read as ASCII is not in UTF-16, whatever it says.
            .filter(it -> !it.name().startsWith("UTF-16") || !DECLARED.matcher(head).find())
            .flatMap(it -> attempt(content, it).stream())
            // Servers and clients name Latin-1 by default, so the text must bear that label out.
            .filter(it -> !it.charset().name().equals("windows-1252") || EncodingDetector.fits(it))
            .findFirst();
    Optional<DecodedText> utf8 = attempt(content, StandardCharsets.UTF_8);
    if (utf8.isPresent()) {
      // A few characters of another encoding can be valid UTF-8 by chance.
      boolean certain = utf8.get().text().chars().filter(it -> it > 127).limit(4).count() == 4;
      return labelled
          .filter(
              it ->
                  !certain && (it.charset().name().startsWith("UTF") || EncodingDetector.fits(it)))
          .or(() -> findEscaped(content, head))
          .filter(it -> !it.text().equals(utf8.get().text()))
          .orElse(utf8.get());
    }
    if (labelled.isPresent()) {
      // A declaration outlives conversions of its file. The sender's word is the remedy, and
      // counts.
      return NAMED.matcher(contentType).find()
          ? labelled.get()
          : EncodingDetector.correct(labelled.get(), content);
    }
    if (charsets.size() < labels.size()) {
      throw RefusalException.invalid(
          "The encoding "
              + InlineMarkup.clip(String.join(" or ", labels), 80)
              + " is not known."
              + REMEDY);
    }
    if (isMostlyUtf8(content)) {
      throw malformed(content, StandardCharsets.UTF_8);
    }
    return EncodingDetector.detect(content);
  }

  /** Returns the first bytes, one character for each. */
  static String head(byte[] content) {
    return new String(content, 0, Math.min(content.length, 8_192), StandardCharsets.ISO_8859_1);
  }

  /** Recognizes a byte order mark, or UTF-16 and UTF-32 by the positions of their zero bytes. */
  static Optional<Charset> findUnicode(String head) {
    int[] zeros = new int[4];
    for (int i = 0; i < head.length(); i++) {
      zeros[i % 4] += head.charAt(i) == 0 ? 1 : 0;
    }
    int even = zeros[0] + zeros[2];
    int odd = zeros[1] + zeros[3];
    int units = Math.max(2, head.length() / 4);
    String name;
    if (head.startsWith("ÿþ\0\0")
        || (zeros[3] >= units && zeros[2] >= units * 0.9 && zeros[0] < units / 4)) {
      name = "UTF-32LE";
    } else if (head.startsWith("\0\0þÿ")
        || (zeros[0] >= units && zeros[1] >= units * 0.9 && zeros[3] < units / 4)) {
      name = "UTF-32BE";
    } else if (head.startsWith("ÿþ")) {
      name = "UTF-16LE";
    } else if (head.startsWith("þÿ")) {
      name = "UTF-16BE";
    } else if (head.startsWith("ï»¿")) {
      name = "UTF-8";
    } else if (Math.max(even, odd) > Math.max(units / 5, 8 * Math.min(even, odd))) {
      name = odd > even ? "UTF-16LE" : "UTF-16BE";
    } else {
      return EncodingDetector.findUtf16(head);
    }
    return Optional.of(Charset.forName(name));
  }

  /** Recognizes the encodings that switch character sets by escape sequences. */
  private static Optional<DecodedText> findEscaped(byte[] content, String head) {
    return head.contains("\033$)C")
        ? attempt(content, Charset.forName("ISO-2022-KR"))
        : head.contains("\033$B") || head.contains("\033$@")
            ? attempt(content, Charset.forName("ISO-2022-JP-2"))
            : Optional.empty();
  }

  /** Returns the encoding in which files with this label are written. */
  public static Optional<Charset> forLabel(String label) {
    try {
      String name = Charset.forName(label).name();
      return Optional.of(Charset.forName(SUPERSETS.getOrDefault(name, name)));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  static Optional<DecodedText> attempt(byte[] content, Charset charset) {
    try {
      return Optional.of(
          new DecodedText(
              charset.newDecoder().decode(ByteBuffer.wrap(content)).toString(), charset, false));
    } catch (CharacterCodingException _) {
      return Optional.empty();
    }
  }

  private static boolean isMostlyUtf8(byte[] content) {
    String bytes = new String(content, StandardCharsets.ISO_8859_1);
    long valid =
        UTF_8_SEQUENCE.matcher(bytes).results().mapToLong(it -> it.end() - it.start()).sum();
    return valid >= 6 && valid > 0.8 * bytes.chars().filter(it -> it > 127).count();
  }

  private static RefusalException malformed(byte[] content, Charset charset) {
    CharBuffer valid = CharBuffer.allocate(content.length);
    var _ = charset.newDecoder().decode(ByteBuffer.wrap(content), valid, true);
    return RefusalException.invalid(
        "The document is in %s, but line %d has bytes that are not valid in that encoding. Repair the line and save the file as UTF-8."
            .formatted(charset.name(), 1 + valid.flip().chars().filter(it -> it == '\n').count()));
  }
}

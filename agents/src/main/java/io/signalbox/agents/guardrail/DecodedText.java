package io.signalbox.agents.guardrail;

import io.signalbox.text.pii.DetectorMatch;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A text as a model reads it: without backslash escapes, HTML entities, form encoding, terminal
 * colours and halves of characters. A match in it maps back to whole escapes of the written text,
 * so a redaction never leaves a part of one.
 */
final class DecodedText {
  /** JSON inside JSON has two layers of escapes. */
  static final int MAX_LAYERS = 8;

  private static final Pattern BYTE =
      Pattern.compile("(?:%|\\\\x)(\\p{XDigit}{2})|\\\\([23][0-7]{2})");
  private static final Pattern CODE_POINT =
      Pattern.compile(
          "\\\\u(\\p{XDigit}{4})|\\\\U(00\\p{XDigit}{6})|\\\\u\\{(\\p{XDigit}{1,6})}"
              + "|&#[xX]0*+(\\p{XDigit}{1,6});|&#0*+(\\d{1,7});");
  private static final Pattern ENTITY = Pattern.compile("&([a-zA-Z]{2,8});");
  private static final Pattern COLOUR = Pattern.compile("\\e\\[[\\d;]*+[mK]");
  private static final Pattern FORM_VALUE = Pattern.compile("=[\\w.*%-]++\\+[\\w.*%+-]++(?![@/=])");
  private static final String ESCAPED = "\\\"'/bfnrt";
  private static final String UNESCAPED = "\\\"'/\b\f\n\r\t";

  private static final Map<String, Character> ENTITIES =
      table(
          "amp lt gt quot apos nbsp commat period plus sol colon lowbar hyphen ndash mdash lsquo"
              + " rsquo ldquo rdquo szlig aelig AElig oelig OElig oslash Oslash eth ETH thorn THORN"
              + " lstrok Lstrok dstrok Dstrok imath",
          "&<>\"' @.+/:_-–—‘’“”ßæÆœŒøØðÐþÞłŁđĐı");

  /** The name of an accented letter is the letter followed by the name of its accent. */
  private static final Map<String, Character> ACCENTS =
      table(
          "grave acute circ tilde macr breve dot uml ring dblac caron cedil ogon",
          "\u0300\u0301\u0302\u0303\u0304\u0306\u0307\u0308\u030a\u030b\u030c\u0327\u0328");

  private final String written;
  private final String text;

  /** The written position of each character and of the end. It is empty if none has moved. */
  private final int[] positions;

  /** One character, and the end of its spelling. */
  private record Escape(int codePoint, int end) {}

  private DecodedText(String written, String text, int[] positions) {
    this.written = written;
    this.text = text;
    this.positions = positions;
  }

  /** Decodes up to this many layers. */
  static DecodedText of(String written, int layers) {
    DecodedText decoded = new DecodedText(written, written, new int[0]);
    for (int layer = 0; layer < layers && mayHaveEscapes(decoded.text); layer++) {
      DecodedText next = decoded.decodeLayer(layer == 0);
      if (next.text.equals(decoded.text)) {
        break;
      }
      decoded = next;
    }
    return new DecodedText(written, withoutLoneSurrogates(decoded.text), decoded.positions);
  }

  String text() {
    return text;
  }

  boolean differs() {
    return !text.equals(written);
  }

  /** Moves matches in the decoded text to their places in the written text. */
  List<DetectorMatch> toWritten(List<DetectorMatch> matches) {
    return matches.stream()
        .map(it -> it.isRedactable() ? spanning(it, it.start(), it.end()) : it)
        .toList();
  }

  /**
   * Returns the matches of both readings, at their places in the written text. A match in the
   * written text gives up the escapes that it cuts, and counts only if it then adds something.
   */
  List<DetectorMatch> merge(List<DetectorMatch> inDecoded, List<DetectorMatch> inWritten) {
    List<DetectorMatch> all = new ArrayList<>(toWritten(inDecoded));
    boolean[] covered = new boolean[written.length()];
    all.stream()
        .filter(DetectorMatch::isRedactable)
        .forEach(it -> Arrays.fill(covered, it.start(), it.end(), true));
    for (DetectorMatch match : inWritten) {
      DetectorMatch aligned = match.isRedactable() ? align(match) : match;
      boolean isNew = !match.isRedactable() && inDecoded.isEmpty();
      for (int i = aligned.start(); i < aligned.end() && !isNew; i++) {
        isNew = !covered[i];
      }
      if (isNew) {
        all.add(aligned);
      }
    }
    return all;
  }

  private DetectorMatch align(DetectorMatch match) {
    int start = indexAt(match.start());
    int end = indexAt(match.end());
    int firstWhole = position(start) < match.start() ? start + 1 : start;
    return firstWhole < end
        ? spanning(match, firstWhole, end)
        : spanning(match, start, position(end) < match.end() ? end + 1 : end);
  }

  /** Returns the index of the character whose spelling contains the written position. */
  private int indexAt(int position) {
    int found = positions.length == 0 ? position : Arrays.binarySearch(positions, position);
    return found >= 0 ? found : -found - 2;
  }

  private DetectorMatch spanning(DetectorMatch match, int start, int end) {
    int from = position(splitsCharacter(start) ? start - 1 : start);
    int to = position(splitsCharacter(end) ? end + 1 : end);
    return new DetectorMatch(match.kind(), match.rule(), from, to, match.score());
  }

  private boolean splitsCharacter(int index) {
    return index < text.length() && Character.isLowSurrogate(text.charAt(index));
  }

  private int position(int index) {
    return positions.length == 0 ? index : positions[index];
  }

  private static boolean mayHaveEscapes(String text) {
    return text.indexOf('\\') >= 0
        || text.indexOf('%') >= 0
        || text.indexOf('&') >= 0
        || text.indexOf('\033') >= 0
        || text.indexOf('+') >= 0;
  }

  private DecodedText decodeLayer(boolean isOutermost) {
    StringBuilder decoded = new StringBuilder(text.length());
    int[] moved = new int[text.length() + 1];
    // A word with a backslash that begins no escape is a path, so C:\Docs\nina keeps its name.
    boolean inPath = false;
    boolean inQuery = false;
    int i = 0;
    while (i < text.length()) {
      char next = text.charAt(i);
      boolean isSpace = next == '+' && inQuery && isOutermost;
      Optional<Escape> escape =
          isSpace ? Optional.of(new Escape(' ', i + 1)) : findEscape(i, inPath);
      moved[decoded.length()] = position(i);
      if (escape.isPresent()) {
        decoded.appendCodePoint(escape.get().codePoint());
        if (!Character.isBmpCodePoint(escape.get().codePoint())) {
          moved[decoded.length() - 1] = position(i + 1);
        }
        inQuery |= next == '%';
        i = escape.get().end();
      } else {
        boolean continuesWord = next != '"' && !Character.isWhitespace(next);
        inPath = continuesWord && (inPath || next == '\\');
        boolean beginsQuery = next == '?' || (next == '=' && match(FORM_VALUE, i).isPresent());
        inQuery = continuesWord && (inQuery || beginsQuery);
        decoded.append(next);
        i++;
      }
    }
    moved[decoded.length()] = written.length();
    return new DecodedText(written, decoded.toString(), Arrays.copyOf(moved, decoded.length() + 1));
  }

  private Optional<Escape> findEscape(int at, boolean inPath) {
    return switch (text.charAt(at)) {
      case '\\' -> {
        int kind = at + 1 < text.length() ? ESCAPED.indexOf(text.charAt(at + 1)) : -1;
        yield kind >= 0 && !(inPath && Character.isLetter(ESCAPED.charAt(kind)))
            ? Optional.of(new Escape(UNESCAPED.charAt(kind), at + 2))
            : findCodePoint(at).or(() -> findBytes(at));
      }
      case '&' -> findCodePoint(at).or(() -> findEntity(at));
      case '%' -> findBytes(at);
      case '\033' -> match(COLOUR, at).map(it -> new Escape(' ', it.end()));
      default -> Optional.empty();
    };
  }

  private Optional<Matcher> match(Pattern pattern, int at) {
    return Optional.of(pattern.matcher(text).region(at, text.length())).filter(Matcher::lookingAt);
  }

  private Optional<Escape> findCodePoint(int at) {
    return match(CODE_POINT, at)
        .map(it -> new Escape(number(it, 10), it.end()))
        .filter(it -> Character.isValidCodePoint(it.codePoint()));
  }

  /** Reads the group that has matched. All but the pattern's last group are hexadecimal. */
  private static int number(Matcher match, int lastRadix) {
    int group = 1;
    while (match.group(group) == null) {
      group++;
    }
    return Integer.parseInt(match.group(group), group == match.groupCount() ? lastRadix : 16);
  }

  /** Reads one character in UTF-8. Python also writes a character of Latin-1 as one byte. */
  private Optional<Escape> findBytes(int at) {
    byte[] bytes = new byte[4];
    Optional<Matcher> next = match(BYTE, at);
    for (int count = 1; count <= bytes.length && next.isPresent(); count++) {
      bytes[count - 1] = (byte) number(next.get(), 8);
      int codePoint = new String(bytes, 0, count, StandardCharsets.UTF_8).codePointAt(0);
      if (codePoint != '\ufffd') {
        return Optional.of(new Escape(codePoint, next.get().end()));
      }
      next = match(BYTE, next.get().end());
    }
    return Optional.of(new Escape(bytes[0] & 0xff, at + 4))
        .filter(_ -> bytes[0] != 0 && text.startsWith("\\x", at));
  }

  private Optional<Escape> findEntity(int at) {
    return match(ENTITY, at)
        .flatMap(it -> named(it.group(1)).map(character -> new Escape(character, it.end())));
  }

  private static Optional<Character> named(String name) {
    return Optional.ofNullable(ENTITIES.get(name))
        .or(
            () ->
                Optional.ofNullable(ACCENTS.get(name.substring(1)))
                    .map(it -> Normalizer.normalize(name.substring(0, 1) + it, Normalizer.Form.NFC))
                    .filter(it -> it.length() == 1)
                    .map(it -> it.charAt(0)));
  }

  /** Services cannot encode half of a character. Its replacement has the same length. */
  private static String withoutLoneSurrogates(String text) {
    if (text.codePoints().noneMatch(DecodedText::isSurrogate)) {
      return text;
    }
    int[] whole = text.codePoints().map(it -> isSurrogate(it) ? '\ufffd' : it).toArray();
    return new String(whole, 0, whole.length);
  }

  private static boolean isSurrogate(int codePoint) {
    return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
  }

  private static Map<String, Character> table(String names, String characters) {
    List<String> all = List.of(names.split(" ", -1));
    return all.stream()
        .collect(Collectors.toUnmodifiableMap(it -> it, it -> characters.charAt(all.indexOf(it))));
  }
}

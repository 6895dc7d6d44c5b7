package io.signalbox.incidents.search;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.analysis.text.LinePrefixes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.text.credential.CredentialMasker;
import java.io.IOException;
import java.text.Normalizer;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds a passage in a text, whatever their JSON escapes at any depth, their case, white space,
 * invisible characters, Unicode normalization, and the prefixes that tools add to lines.
 */
final class PassageMatcher {
  /** A shorter passage would match nearly everything, so it must be a whole word. */
  static final int MIN_LENGTH = 8;

  private static final int CONTEXT_LENGTH = 80;
  private static final int MAX_EXCERPT_LENGTH = 500;
  private static final int TAG_OFFSET = 0xe0000;

  /** A passage may lose a number at its start only if this much of it remains. */
  private static final int DISTINCTIVE_LENGTH = 20;

  private static final int MAX_NESTING = 4;
  private static final int MAX_PARTIAL_MATCHES = 1_000;
  private static final Pattern WORD = Pattern.compile("[A-Za-z]+");

  private final String exact;
  private final List<Variant> variants;
  private final List<String> others;
  private final boolean isForErasure;
  private final UnaryOperator<String> withoutNames;

  /** The passage without prefixes. Only a text that has its longest word is worth comparing. */
  private record Variant(String folded, String longestWord) {
    static Variant of(String text) {
      Stream<String> words = WORD.matcher(text).results().map(MatchResult::group);
      String longest = words.max(Comparator.comparingInt(String::length)).orElse("");
      return new Variant(fold(LinePrefixes.withoutMarks(text)), fold(longest));
    }
  }

  /** Creates a matcher for texts that contain all of these passages. */
  PassageMatcher(List<String> passages) {
    this(passages, false, UnaryOperator.identity());
  }

  /** Creates a matcher that also searches credentials, and finds a value only as a whole word. */
  static PassageMatcher forErasure(String value, UnaryOperator<String> withoutNames) {
    return new PassageMatcher(List.of(value), true, withoutNames);
  }

  private PassageMatcher(
      List<String> passages, boolean isForErasure, UnaryOperator<String> withoutNames) {
    this.withoutNames = withoutNames;
    this.isForErasure = isForErasure;
    String plain = unescape(passages.getFirst());
    this.exact = fold(plain);
    this.others = passages.stream().skip(1).map(PassageMatcher::normalize).toList();
    String unnumbered = LinePrefixes.withoutNumbers(plain);
    List<String> lines = plain.lines().filter(it -> !it.isBlank()).toList();
    long numbered = lines.stream().filter(it -> !LinePrefixes.of(it).isEmpty()).count();
    boolean isNumbered =
        lines.size() == 1 ? isDistinctive(unnumbered) : numbered * 2 > lines.size();
    String uncounted = LinePrefixes.withoutCountedNumbers(plain);
    var forms = Stream.of(plain, uncounted, isNumbered ? unnumbered : plain).map(Variant::of);
    this.variants = forms.filter(it -> it.folded().length() >= MIN_LENGTH).distinct().toList();
  }

  /** Refuses a passage that is too short to search for. Two ideographs can be a word. */
  static void requireSearchable(String passage) {
    String folded = normalize(passage);
    if (folded.length() < (folded.codePoints().anyMatch(Character::isIdeographic) ? 2 : 3)) {
      throw RefusalException.invalid(
          "The passage \"%s\" is too short. Search for at least 3 characters besides white space."
              .formatted(passage));
    }
  }

  boolean isForErasure() {
    return isForErasure;
  }

  /** A single word, such as an address, is never taken for a prefix and a line. */
  private static boolean isDistinctive(String line) {
    return line.strip().contains(" ") && fold(line).length() >= DISTINCTIVE_LENGTH;
  }

  /** Returns the form in which texts are compared. */
  static String normalize(String text) {
    return fold(unescape(text));
  }

  /**
   * Returns the first passage with some text around it, if the text matches. A credential matches
   * only a passage that has all of it, so that a search neither shows one nor confirms a guess at a
   * part.
   */
  Optional<String> find(String text) {
    Optional<String> found = excerpt(withoutNames.apply(text), others);
    if (found.isEmpty() || isForErasure) {
      return found;
    }
    String masked = CredentialMasker.maskExcept(text, it -> exact.contains(fold(it)));
    return excerpt(masked, others).map(it -> narrow(masked, 0).orElse(it));
  }

  /** Searches only the part of a JSON text that the mask leaves visible. */
  Optional<String> findUnmasked(String json, UnaryOperator<JsonNode> mask) {
    return excerpt(json, others).flatMap(_ -> find(mask.apply(parse(json)).toString()));
  }

  private static JsonNode parse(String json) {
    try {
      var reader = Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
      return reader.readTree(json);
    } catch (IOException _) {
      return TextNode.valueOf(json);
    }
  }

  /** Returns the excerpt of the innermost JSON string that has the passage. */
  private Optional<String> narrow(String json, int depth) {
    try (JsonParser parser = Json.MAPPER.createParser(json)) {
      while (depth < MAX_NESTING && parser.nextToken() != null) {
        String value = parser.hasToken(JsonToken.VALUE_STRING) ? parser.getText() : "";
        Optional<String> found = value.isEmpty() ? Optional.empty() : excerpt(value, List.of());
        if (found.isPresent()) {
          return narrow(value, depth + 1).or(() -> found);
        }
      }
      return Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private Optional<String> excerpt(String text, List<String> required) {
    String plain = unescape(text);
    String folded = fold(plain);
    if (!required.stream().allMatch(folded::contains)) {
      return Optional.empty();
    }
    return cut(plain, plain, folded, exact)
        .or(() -> findAfterBackslash(text, folded))
        .or(() -> findAcrossPrefixes(plain, folded));
  }

  /** The first letter of "notes" in {@code dir\notes} was taken for an escape. */
  private Optional<String> findAfterBackslash(String text, String folded) {
    if (exact.isEmpty()
        || "nrtbf".indexOf(exact.charAt(0)) < 0
        || !folded.contains(exact.substring(1))) {
      return Optional.empty();
    }
    String first = exact.substring(0, 1);
    String plain = unescape(text.replaceAll("(?i)\\\\(?=" + first + ")", "\\\\ "));
    return cut(plain, plain, fold(plain), exact);
  }

  private Optional<String> findAcrossPrefixes(String plain, String folded) {
    List<Variant> possible =
        variants.stream().filter(it -> folded.contains(it.longestWord())).toList();
    if (possible.isEmpty()) {
      return Optional.empty();
    }
    for (String form : List.of(plain, LinePrefixes.withoutNumbers(plain))) {
      String bare = LinePrefixes.withoutMarks(form);
      String compared = fold(bare);
      for (Variant variant : possible) {
        Optional<String> found = cut(plain, bare, compared, variant.folded());
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  /** Cuts the excerpt from {@code shown}, whose positions are those of {@code searched}. */
  private Optional<String> cut(String shown, String searched, String folded, String needle) {
    int index = folded.indexOf(needle);
    for (int tries = 0;
        (isForErasure || needle.length() < MIN_LENGTH)
            && index >= 0
            && tries < MAX_PARTIAL_MATCHES
            && !isWholeWord(searched, index, needle.length());
        tries++) {
      index = folded.indexOf(needle, index + 1);
    }
    if (index < 0) {
      return Optional.empty();
    }
    int start = Math.max(0, fold(searched, new StringBuilder(), index) - CONTEXT_LENGTH);
    int end = fold(searched, new StringBuilder(), index + needle.length());
    int excerptEnd = Math.min(end + CONTEXT_LENGTH, start + MAX_EXCERPT_LENGTH);
    return Optional.of(Excerpts.of(shown, start, excerptEnd).replaceAll("[\\n\\r\\t]", " "));
  }

  /** Erasing "ann@example.com" must not erase "joann@example.com". */
  private static boolean isWholeWord(String text, int foldedStart, int foldedLength) {
    return IntStream.of(foldedStart, foldedStart + foldedLength)
        .map(it -> fold(text, new StringBuilder(), it))
        .filter(it -> it > 0 && it < text.length())
        .noneMatch(it -> isInWord(text.charAt(it - 1)) && isInWord(text.charAt(it)));
  }

  /** The scripts from Thai upwards mostly have no spaces between words. */
  private static boolean isInWord(char character) {
    return Character.isLetterOrDigit(character) && character < 0x0e00;
  }

  /** Any number of backslashes counts as one, because JSON inside JSON doubles them. */
  private static String unescape(String text) {
    if (text.indexOf('\\') < 0) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length());
    boolean escaped = false;
    int next = 0;
    while (next < text.length()) {
      char character = text.charAt(next++);
      if (character == '\\') {
        escaped = true;
        continue;
      }
      if (escaped && character == 'u' && hasFourHexDigits(text, next)) {
        plain.append((char) HexFormat.fromHexDigits(text, next, next + 4));
        next += 4;
      } else {
        plain.append(escaped ? unescape(character) : character);
      }
      escaped = false;
    }
    return plain.toString();
  }

  private static char unescape(char character) {
    return switch (character) {
      case 'n', 'N' -> '\n';
      case 't', 'T' -> '\t';
      case 'r', 'R', 'b', 'B', 'f', 'F' -> ' ';
      default -> character;
    };
  }

  private static boolean hasFourHexDigits(String text, int from) {
    return from + 4 <= text.length()
        && IntStream.range(from, from + 4).allMatch(i -> HexFormat.isHexDigit(text.charAt(i)));
  }

  private static String fold(String text) {
    StringBuilder folded = new StringBuilder(text.length());
    fold(text, folded, Integer.MAX_VALUE);
    return folded.toString();
  }

  /** Folds the text until the result has this length, and returns how much of it was read. */
  private static int fold(String text, StringBuilder into, int length) {
    int next = 0;
    while (next < text.length() && into.length() < length) {
      int character = text.codePointAt(next);
      next += Character.charCount(character);
      if (character < 0x80) {
        appendAscii(character, into);
      } else if (character >= TAG_OFFSET && character < TAG_OFFSET + 0x80) {
        // Tag characters are invisible copies of ASCII, which models read like ASCII.
        appendAscii(character - TAG_OFFSET, into);
      } else {
        Normalizer.normalize(Character.toString(character), Normalizer.Form.NFKD)
            .codePoints()
            .filter(PassageMatcher::isVisible)
            .forEach(it -> into.appendCodePoint(Character.toLowerCase(Character.toUpperCase(it))));
      }
    }
    return next;
  }

  private static void appendAscii(int character, StringBuilder into) {
    if (character > ' ' && character < 0x7f && character != '\\') {
      into.append(Character.toLowerCase((char) character));
    }
  }

  private static boolean isVisible(int character) {
    int type = Character.getType(character);
    return !Character.isSpaceChar(character)
        && type != Character.FORMAT
        && type != Character.CONTROL;
  }
}

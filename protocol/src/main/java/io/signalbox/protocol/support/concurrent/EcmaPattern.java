package io.signalbox.protocol.support.concurrent;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * A regular expression in the ECMA-262 dialect that JSON Schema uses. Syntax that ECMA-262 does not
 * define has its Java meaning. Matching fails with an exception if it would take too long.
 */
public final class EcmaPattern {
  private static final int MAX_READS = 50_000_000;

  private static final String SPACES =
      "\\t\\n\\x0B\\f\\r \\u00A0\\u1680\\u2000-\\u200A\\u2028\\u2029\\u202F\\u205F\\u3000\\uFEFF";

  private static final Pattern QUANTIFIER = Pattern.compile("\\{[0-9]+(,[0-9]*)?}");
  private static final Pattern NAMED = Pattern.compile("\\(\\?<([^=!>][^>]*)>");
  private static final Pattern BACKREFERENCE = Pattern.compile("\\\\k<([^>]+)>");
  private static final Pattern CODE = Pattern.compile("\\\\u\\{([0-9A-Fa-f]+)}");
  private static final Pattern PROPERTY =
      Pattern.compile("\\\\([pP])\\{(?:([A-Za-z_]+)=)?([A-Za-z0-9_]+)}");

  /** Letters that have a meaning after a backslash in ECMA-262 or in Java. */
  private static final String ESCAPE_LETTERS = "dDwWbBtnrfcxukpPAZzGQERhHVXNea";

  /** Maps the long names of Unicode general categories to the short names that Java accepts. */
  private static final Map<String, String> CATEGORIES =
      Map.ofEntries(
          Map.entry("Letter", "L"),
          Map.entry("Uppercase_Letter", "Lu"),
          Map.entry("Lowercase_Letter", "Ll"),
          Map.entry("Titlecase_Letter", "Lt"),
          Map.entry("Modifier_Letter", "Lm"),
          Map.entry("Other_Letter", "Lo"),
          Map.entry("Mark", "M"),
          Map.entry("Nonspacing_Mark", "Mn"),
          Map.entry("Spacing_Mark", "Mc"),
          Map.entry("Number", "N"),
          Map.entry("Decimal_Number", "Nd"),
          Map.entry("Letter_Number", "Nl"),
          Map.entry("Punctuation", "P"),
          Map.entry("Symbol", "S"),
          Map.entry("Currency_Symbol", "Sc"),
          Map.entry("Math_Symbol", "Sm"),
          Map.entry("Separator", "Z"),
          Map.entry("Space_Separator", "Zs"),
          Map.entry("Other", "C"),
          Map.entry("Control", "Cc"));

  private final String source;
  private final Map<String, String> groups = new HashMap<>();
  private final StringBuilder java = new StringBuilder();
  private final Pattern pattern;
  private int position;

  private EcmaPattern(String source) {
    this.source = source;
    this.pattern = compile();
  }

  /**
   * Parses a pattern.
   *
   * @throws PatternSyntaxException if the pattern is invalid in both dialects
   */
  public static EcmaPattern of(String source) {
    return new EcmaPattern(source);
  }

  /**
   * Returns whether the pattern matches anywhere in the text.
   *
   * @throws IllegalArgumentException if matching exceeds the work limit
   */
  public boolean find(String text) {
    try {
      return pattern.matcher(new ReadLimitedText(text)).find();
    } catch (StackOverflowError _) {
      throw new IllegalArgumentException("the text is too long for the pattern " + source);
    }
  }

  /**
   * Returns the matches in a part of the text. Anchors and lookarounds refer to the whole text.
   *
   * @throws IllegalArgumentException if matching exceeds the work limit
   */
  public List<MatchResult> findAll(String text, int start, int end) {
    var matcher = pattern.matcher(new ReadLimitedText(text)).region(start, end);
    try {
      boolean found = matcher.useAnchoringBounds(false).useTransparentBounds(true).find();
      return found
          ? Stream.concat(Stream.of(matcher.toMatchResult()), matcher.results()).toList()
          : List.of();
    } catch (StackOverflowError _) {
      throw new IllegalArgumentException("the text is too long for the pattern " + source);
    }
  }

  private Pattern compile() {
    try {
      while (position < source.length()) {
        translateNext();
      }
      return Pattern.compile(java.toString());
    } catch (PatternSyntaxException | IndexOutOfBoundsException _) {
      return Pattern.compile(source);
    }
  }

  private void translateNext() {
    char c = source.charAt(position);
    switch (c) {
      case '\\' -> translateEscape(false);
      case '[' -> translateCharacterClass();
      case '$' -> emit("\\z");
      case '.' -> emit("[^\\n\\r\\u2028\\u2029]");
      case '{' -> {
        if (!copyIfMatches(QUANTIFIER)) {
          emit("\\{");
        }
      }
      case '(' -> {
        var named = NAMED.matcher(source).region(position, source.length());
        if (named.lookingAt()) {
          java.append("(?<").append(group(named.group(1))).append('>');
          position = named.end();
        } else {
          emit("(");
        }
      }
      default -> emit(String.valueOf(c));
    }
  }

  private String group(String name) {
    return groups.computeIfAbsent(name, _ -> "g" + groups.size());
  }

  private void emit(String text) {
    java.append(text);
    position++;
  }

  private boolean copyIfMatches(Pattern part) {
    var found = part.matcher(source).region(position, source.length());
    boolean matched = found.lookingAt();
    if (matched) {
      java.append(found.group());
      position = found.end();
    }
    return matched;
  }

  /** Translates a character class, in which {@code [} and {@code &&} are literals. */
  private void translateCharacterClass() {
    boolean negated = source.startsWith("[^", position);
    position += negated ? 2 : 1;
    if (source.charAt(position) == ']') {
      emit(negated ? "[\\s\\S]" : "(?!)");
      return;
    }
    java.append(negated ? "[^" : "[");
    while (source.charAt(position) != ']') {
      switch (source.charAt(position)) {
        case '\\' -> translateEscape(true);
        case '[' -> emit("\\[");
        case '&' -> emit("\\&");
        default -> emit(String.valueOf(source.charAt(position)));
      }
    }
    emit("]");
  }

  private void translateEscape(boolean inRange) {
    char c = source.charAt(position + 1);
    var rest = source.substring(position, Math.min(source.length(), position + 80));
    var code = CODE.matcher(rest);
    var backreference = BACKREFERENCE.matcher(rest);
    var property = PROPERTY.matcher(rest);
    if (code.lookingAt()) {
      java.append("\\x{").append(code.group(1)).append('}');
      position += code.end();
    } else if (backreference.lookingAt()) {
      java.append("\\k<").append(group(backreference.group(1))).append('>');
      position += backreference.end();
    } else if (property.lookingAt()) {
      java.append('\\').append(property.group(1)).append(property(property.group(3)));
      position += property.end();
    } else {
      java.append(
          switch (c) {
            case 's' -> inRange ? SPACES : "[" + SPACES + "]";
            case 'S' -> "[^" + SPACES + "]";
            case 'v' -> "\\x0B";
            case '0' -> "\\x00";
            case 'b' -> inRange ? "\\x08" : "\\b";
            default ->
                Character.isLetter(c) && ESCAPE_LETTERS.indexOf(c) < 0
                    ? String.valueOf(c)
                    : "\\" + c;
          });
      position += 2;
    }
  }

  /** Java prefixes scripts and properties with "Is", but not categories. */
  private static String property(String name) {
    var category = CATEGORIES.getOrDefault(name, name);
    return category.length() <= 2 || name.equals("ASCII")
        ? "{" + category + "}"
        : "{Is" + name + "}";
  }

  /** Text that limits how often it may be read, which stops catastrophic backtracking. */
  private static final class ReadLimitedText implements CharSequence {
    private final String text;
    private int reads;

    ReadLimitedText(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      if (++reads > MAX_READS) {
        throw new IllegalArgumentException("the pattern takes too long on this text");
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}

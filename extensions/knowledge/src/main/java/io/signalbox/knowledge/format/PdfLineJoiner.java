package io.signalbox.knowledge.format;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Joins lines into running text. A word that is divided at the end of a line is made whole, and the
 * document's other words decide whether it keeps its hyphen.
 */
final class PdfLineJoiner {
  private static final Pattern WORD = Pattern.compile("\\p{L}++(?:-\\p{L}++){0,5}");
  private static final Pattern DIVIDED = Pattern.compile("([\\p{L}-]*\\p{L}) ?[-‐\\u00ad]$");
  private static final Pattern ITEM =
      Pattern.compile("(?:[•●○◦▪■·‣☐☑☒*–-]|[⁰¹²³⁴-⁹]{1,3}|\\(?\\d{1,2}[.)]) ");
  private static final Pattern UNSPACED =
      Pattern.compile("[\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}，。、ー]{2}");
  private static final Set<String> CONJUNCTIONS = Set.of("and", "or", "und", "oder", "bzw", "och");

  /** A hyphen or dash that has a digit in the word before it or in the word after it. */
  private static final Pattern IN_CODE =
      Pattern.compile(
          "\\d\\p{Lu}*[-‐–]\\n(?!(?:and|or|to|und|oder|bis|bzw|och)\\b)[\\p{L}\\d]"
              + "|\\p{L}[-‐]\\n\\p{Lu}*\\d");

  private static final Pattern COMPOUND =
      Pattern.compile(
          "(?:self|well|half|cross|quasi)-(?!ish|less|ness|ing|way|road|word|over|walk|bein).{3,}"
              + "|(?:twen|thir|for|fif|six|seven|eigh|nine)ty-(?:one|two|three|four|five|six|seven|eight|nine)"
              + "|(?:full|part|real|one)-time|(?:long|short|fixed)-term|third-party|follow-up"
              + "|(?:built|check|opt|sign)-in|(?:high|low)-(?:level|risk)|well-being|\\p{L}-.+");
  private static final int SHORT_LINE = 30;
  private final Set<String> words = new HashSet<>();

  PdfLineJoiner(Stream<PdfFragment> lines) {
    // The first and the last word of a line may be halves.
    lines
        .map(it -> it.text().toLowerCase(Locale.ROOT))
        .forEach(
            line ->
                WORD.matcher(line)
                    .results()
                    .filter(it -> it.start() > 0 && it.end() < line.length() - 1)
                    .forEach(it -> words.add(it.group())));
  }

  /** Returns whether the second line completes the last word of the first. */
  static boolean isDivided(String line, String next) {
    return divided(line).find() && !next.isEmpty() && Character.isLowerCase(next.charAt(0));
  }

  private static Matcher divided(String line) {
    return DIVIDED.matcher(line.substring(Math.max(0, line.length() - 60)));
  }

  String join(List<PdfFragment> lines) {
    StringBuilder text = new StringBuilder();
    String previous = "";
    for (PdfFragment fragment : lines) {
      String line = fragment.text();
      Matcher head = divided(previous);
      Matcher tail = WORD.matcher(line);
      if (IN_CODE
          .matcher(
              previous.substring(Math.max(0, previous.length() - 20))
                  + "\n"
                  + line.substring(0, Math.min(20, line.length())))
          .find()) {
        text.append(line);
        previous = line;
        continue;
      }
      if (head.find()
          && tail.lookingAt()
          && (!previous.endsWith(" -")
              || words.contains((head.group(1) + tail.group()).toLowerCase(Locale.ROOT)))) {
        if (CONJUNCTIONS.contains(tail.group())
            && !words.contains(head.group(1).toLowerCase(Locale.ROOT) + tail.group())
            && head.group(1).length() > 3) {
          text.append(' ');
        } else if (previous.endsWith("\u00ad")
            || !keepsHyphen(head.group(1), tail.group(), previous)) {
          text.setLength(text.length() - (head.group().length() - head.group(1).length()));
        }
      } else if (!previous.isEmpty()
          && !line.isEmpty()
          && !UNSPACED
              .matcher(previous.substring(previous.length() - 1) + line.charAt(0))
              .matches()) {
        text.append(previous.length() < SHORT_LINE || ITEM.matcher(line).lookingAt() ? '\n' : ' ');
      }
      text.append(line);
      previous = line;
    }
    return text.toString().replace('\u00ad', '-');
  }

  private boolean keepsHyphen(String head, String tail, String line) {
    String first = head.toLowerCase(Locale.ROOT);
    String second = tail.toLowerCase(Locale.ROOT);
    if (words.contains(first + second)) {
      return false;
    }
    boolean capitals = head.equals(head.toUpperCase(Locale.ROOT));
    // Capitals within ordinary text are abbreviations, which are not divided.
    return words.contains(first + "-" + second)
        || COMPOUND.matcher(first + "-" + second).matches()
        || (capitals && head.length() <= 4 && !line.equals(line.toUpperCase(Locale.ROOT)))
        || capitals != Character.isUpperCase(tail.charAt(0))
        || head.contains("-")
        || (first.length() > 3
            && second.length() > 3
            && words.contains(first)
            && words.contains(second));
  }
}

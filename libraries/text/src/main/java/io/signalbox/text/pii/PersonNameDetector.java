package io.signalbox.text.pii;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects personal names that follow a title, a salutation or a phrase such as "my name is". It
 * also reads fields such as {@code first_name}. It uses no model, so it does not find a name
 * without such context.
 */
final class PersonNameDetector implements PiiDetector {
  /** A capitalized word that is no contraction, such as "I'd". */
  private static final String WORD =
      "(?!\\p{L}{1,10}['’](?:d|m|t|ve|ll|re)\\b)\\p{Lu}[\\p{L}'’-]{1,30}\\.?";

  private static final String NAME =
      "("
          + WORD
          + "(?: (?:(?:van|von|de|da|del|della|der|den|di|la|le|bin|al|el|ter|zu) ){0,2}"
          + WORD
          + "){0,3})";
  private static final Pattern TITLED =
      Pattern.compile(
          "(?:\\b(?:Mr|Mrs|Ms|Miss|Mx|Dr|Prof|Herr|Frau|Monsieur|Madame|Mme|M|Sr|Sra|Señor|Señora|Signor|Signora|Dear|Liebe|Lieber|Cher|Chère|Hi|Hello|Hallo|Sincerely|Regards)\\.?,?\\s{1,2})"
              + NAME);
  private static final Pattern INTRODUCED =
      Pattern.compile(
          "(?i:\\b(?:my name is|name is|name:|full name:|i am called|je m'appelle|mein name ist|me"
              + " llamo|signed"
              + " by|patient:|customer:|employee:|attendee:|contact:|cardholder:|beneficiary:|account"
              + " holder:))\\s{1,3}"
              + NAME);

  private static final String FIELD =
      "(?i:(?:first|last|middle|given|family|full|sur|fore|maiden)[_ -]?name)";

  /** A field of JSON inside a text, whose quotes may be escaped, as in a tool's result. */
  private static final Pattern IN_JSON =
      Pattern.compile(
          FIELD
              + "\\\\?[\"']\\s{0,3}:\\s{0,3}(?:\\\\?\"|')((?:[\\p{L}\\p{M}]|[ .'’-]{1,2}(?=\\p{L})|\\\\u\\p{XDigit}{4}){1,80}+)(?![/_])");

  /** The whole value of a field, which a guardrail passes after its name. */
  private static final Pattern AFTER_FIELD =
      Pattern.compile("\\A[\\w ]{0,40}?" + FIELD + ": (\\p{L}[\\p{L}\\p{M} .'’-]{0,80}+)\\z");

  @Override
  public List<DetectorMatch> find(String text) {
    List<DetectorMatch> hits = new ArrayList<>();
    for (Pattern pattern : List.of(TITLED, INTRODUCED, IN_JSON, AFTER_FIELD)) {
      Matcher matcher = pattern.matcher(text);
      while (matcher.find()) {
        hits.add(new DetectorMatch("name", "name", matcher.start(1), matcher.end(1), 0.7));
      }
    }
    return hits;
  }
}

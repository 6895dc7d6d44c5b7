package io.signalbox.text.pii;

import com.google.i18n.phonenumbers.NumberParseException;
import com.google.i18n.phonenumbers.PhoneNumberMatch;
import com.google.i18n.phonenumbers.PhoneNumberUtil;
import com.google.i18n.phonenumbers.PhoneNumberUtil.Leniency;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects phone numbers with libphonenumber. A number without a country code counts if it directly
 * follows a phone label. It also counts if it is valid in some country and is near a keyword, has a
 * distinctive format, or is formatted for the region that the guardrail names.
 */
final class PhoneNumberDetector implements PiiDetector {
  private static final PhoneNumberUtil PHONE_NUMBERS = PhoneNumberUtil.getInstance();
  private static final String TELEPHONE =
      "(?:tele)?phones?|tel|tél|téléphone|telefon\\w*|teléfono|telefono|telefone|mobile|mobil|cell(?:phone)?|handy|fax|whatsapp|sms|hotline|landline|móvil|celular|cellulare|portable|rufnummer|handynummer|numéro"
          + " de téléphone";
  private static final Pattern PHONE_CONTEXT =
      ContextKeywords.compile(
          TELEPHONE
              + "|call(?:ed|ing)?|text(?:ed)?|dial|reach|contact|ring|number"
              + " is|numéro|nummer|anrufen?|appele[rz]|llam\\w*");

  /** Matches a label before a number, such as "phone", "Tel. no.: " or "her mobile number is ". */
  private static final Pattern LABEL =
      Pattern.compile(
          "(?<![\\p{L}\\p{N}])(?:"
              + TELEPHONE
              + ")\\d{0,2}(?![\\p{L}])[\\s._-]{0,2}(?:numbers?|no|nr|nummer|#)?(?:"
              + " (?:is|ist|est|es|war|was))?[\\s.:;=,\"'(|>-]{0,6}$",
          Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);

  private static final Pattern OTHER_NUMBER_CONTEXT =
      ContextKeywords.compile(
          "orders?|tracking|invoice|ticket|serial|sku|account|isbn|issn|ssn|ref(?:erence)?|id|case|version|part|model|zip|postcode|customer|policy|claim|batch|build|upc|ean|lot|po|number"
              + " of|total|amount|price|timestamp");

  /** Matches seven or more digits with short separators. */
  private static final Pattern NUMBER =
      Pattern.compile(
          "(?<![\\p{L}\\p{N}_.,:/+$€£-])(?<!\\d[ .\u00a0-])\\(?\\d(?:["
              + " .()/\\u00a0\\u2011\\u2013-]{0,2}\\d){6,13}(?![\\p{L}\\p{N}_]|[.,:/-]\\d)");

  // Formats that only phone numbers use.
  private static final Pattern TYPICAL =
      Pattern.compile(
          "\\(\\d{2,4}\\) ?\\d{3,5}[-. ]\\d{4}|1?[-."
              + " ]?\\d{3}-\\d{3}-\\d{4}|\\d{3}\\.\\d{3}\\.\\d{4}|\\(0\\d{1,5}\\)["
              + " \\d/-]{5,12}|0\\d{1,5}(?:[ /-]\\d{2,8}){1,4}|0\\d(?:[ .]\\d{2}){4}|[6-9]\\d{2}(?:"
              + " \\d{2}){3}");

  /** Matches dates and IP addresses. */
  private static final Pattern DATE_OR_IP =
      Pattern.compile(
          "(?:19|20)\\d\\d([-./])\\d\\d?\\1\\d\\d?.*|\\d\\d?([-./])\\d\\d?\\2(?:19|20)\\d\\d.*"
              + "|\\d{1,3}(?:\\.\\d{1,3}){3}|(?:19|20)\\d\\d\\D{1,3}(?:19|20)\\d\\d");

  private static final List<String> COMMON_REGIONS =
      List.of(
          "US", "GB", "DE", "FR", "ES", "IT", "IN", "AU", "BR", "NL", "CH", "AT", "BE", "SE", "PL",
          "MX", "JP", "ZA", "IE", "PT");

  private final List<String> regions;
  private final boolean hasRegion;

  /**
   * @param region the region of numbers without a country code, or empty to try the common regions
   */
  PhoneNumberDetector(String region) {
    this.hasRegion = !region.isEmpty();
    this.regions = hasRegion ? List.of(region) : COMMON_REGIONS;
  }

  @Override
  public List<DetectorMatch> find(String text) {
    List<DetectorMatch> international = new ArrayList<>();
    String withPlus = text.indexOf('+') >= 0 || text.indexOf('\uff0b') >= 0 ? text : "";
    for (PhoneNumberMatch match :
        PHONE_NUMBERS.findNumbers(withPlus, "ZZ", Leniency.VALID, Math.max(1000, text.length()))) {
      international.add(
          new DetectorMatch("phone", "phone-international", match.start(), match.end(), 1));
    }
    List<DetectorMatch> hits = new ArrayList<>(international);
    int next = 0;
    Matcher number = NUMBER.matcher(text);
    while (number.find()) {
      YieldPoint.pass();
      while (next < international.size() && international.get(next).end() <= number.start()) {
        next++;
      }
      if (next == international.size() || number.end() <= international.get(next).start()) {
        matchNational(text, number).ifPresent(hits::add);
      }
    }
    return hits;
  }

  private Optional<DetectorMatch> matchNational(String text, Matcher number) {
    int start = number.start();
    String raw = number.group();
    if (DATE_OR_IP.matcher(raw).matches()) {
      return Optional.empty();
    }
    if (LABEL.matcher(text.substring(Math.max(0, start - 48), start)).find()) {
      return toMatch(number, "labelled");
    }
    if (raw.length() > 11 && raw.chars().allMatch(Character::isDigit)) {
      // A long unbroken run of digits is a timestamp or an id; phone numbers have separators.
      return Optional.empty();
    }
    boolean typical = TYPICAL.matcher(raw).matches();
    boolean regionalFormat =
        hasRegion && (raw.startsWith("0") || raw.startsWith("(") || raw.contains(" "));
    boolean plausible =
        typical
            || regionalFormat
            || ContextKeywords.occurNear(text, start, number.end(), PHONE_CONTEXT);
    return plausible && !ContextKeywords.occurBefore(text, start, 20, OTHER_NUMBER_CONTEXT)
        ? findValidRegion(raw).flatMap(it -> toMatch(number, it))
        : Optional.empty();
  }

  private static Optional<DetectorMatch> toMatch(Matcher number, String ruleSuffix) {
    return Optional.of(
        new DetectorMatch("phone", "phone-" + ruleSuffix, number.start(), number.end(), 0.9));
  }

  /** Returns the first region in which the number is valid. */
  private Optional<String> findValidRegion(String raw) {
    for (String region : regions) {
      try {
        if (PHONE_NUMBERS.isValidNumber(PHONE_NUMBERS.parse(raw, region))) {
          return Optional.of(region.toLowerCase(Locale.ROOT));
        }
      } catch (NumberParseException e) {
        // The number is not valid in this region, so try the next.
      }
    }
    return Optional.empty();
  }
}

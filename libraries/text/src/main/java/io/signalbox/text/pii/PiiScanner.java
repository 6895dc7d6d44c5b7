package io.signalbox.text.pii;

import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.text.credential.SecretDetector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds secrets and personal data (PII) in a text with the named detectors. Overlapping matches are
 * reported once.
 */
public final class PiiScanner {
  /** The detectors that the name {@code personal} enables. */
  public static final Set<String> PERSONAL =
      Set.of("card", "iban", "national-id", "email", "phone", "ip");

  private static final Map<String, PiiDetector> DETECTORS_BY_KIND =
      Map.of(
          "secret", PiiScanner::findSecrets,
          "card", new PaymentCardDetector(),
          "iban", new IbanDetector(),
          "national-id", new NationalIdDetector(),
          "email", new EmailAddressDetector(),
          "ip", new IpAddressDetector(),
          "name", new PersonNameDetector());
  private static final Map<String, PiiDetector> PHONE_DETECTORS = new ConcurrentHashMap<>();

  /** When two matches overlap, the kind that comes first in this list wins. */
  private static final List<String> PRIORITY =
      List.of("secret", "iban", "card", "email", "national-id", "ip", "phone", "name");

  private PiiScanner() {}

  /**
   * Returns the matches of the detectors in text order, without overlaps.
   *
   * @param region the region of phone numbers without a country code, or empty for any common
   *     region
   */
  public static List<DetectorMatch> find(String text, Set<String> detectors, String region) {
    List<DetectorMatch> hits = new ArrayList<>();
    for (String kind : PRIORITY) {
      boolean enabled =
          detectors.contains(kind) || (detectors.contains("personal") && PERSONAL.contains(kind));
      if (enabled) {
        YieldPoint.pass();
        hits.addAll(detector(kind, region).find(text));
      }
    }
    return removeOverlaps(hits);
  }

  private static List<DetectorMatch> findSecrets(String text) {
    return SecretDetector.find(text).stream()
        .map(it -> new DetectorMatch("secret", it.rule(), it.start(), it.end(), it.score()))
        .toList();
  }

  private static PiiDetector detector(String kind, String region) {
    return kind.equals("phone")
        ? PHONE_DETECTORS.computeIfAbsent(region, PhoneNumberDetector::new)
        : Objects.requireNonNull(DETECTORS_BY_KIND.get(kind));
  }

  static List<DetectorMatch> removeOverlaps(List<DetectorMatch> hits) {
    List<DetectorMatch> ranked = new ArrayList<>(hits);
    ranked.sort(
        Comparator.comparingInt((DetectorMatch it) -> labelPenalty(it))
            .thenComparingInt(it -> PRIORITY.indexOf(it.kind()))
            .thenComparingInt(it -> -it.length()));
    TreeMap<Integer, DetectorMatch> kept = new TreeMap<>();
    for (DetectorMatch hit : ranked) {
      var before = kept.lowerEntry(hit.end());
      if (before == null || !hit.overlaps(before.getValue())) {
        kept.put(hit.start(), hit);
      }
    }
    return new ArrayList<>(kept.values());
  }

  /** Ranks a match that rests only on a nearby label below one that has a distinctive format. */
  private static int labelPenalty(DetectorMatch hit) {
    return hit.rule().equals("named-secret") || hit.rule().equals("said-secret") ? 1 : 0;
  }
}

package io.signalbox.agents.guard.sensitive;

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
public final class Sensitive {
  /** The detectors that the name {@code personal} enables. */
  public static final Set<String> PERSONAL =
      Set.of("card", "iban", "national-id", "email", "phone", "ip");

  private static final Map<String, Detector> KINDS =
      Map.of(
          "secret", new Secrets(),
          "card", new Cards(),
          "iban", new Ibans(),
          "national-id", new NationalIds(),
          "email", new Emails(),
          "ip", new Ips(),
          "name", new Names());
  private static final Map<String, Detector> PHONES = new ConcurrentHashMap<>();

  /** When two matches overlap, the kind that comes first in this list wins. */
  private static final List<String> ORDER =
      List.of("secret", "iban", "card", "email", "national-id", "ip", "phone", "name");

  private Sensitive() {}

  /**
   * Returns the matches of the detectors in text order, without overlaps.
   *
   * @param region the region of phone numbers without a country code, or empty for any common
   *     region
   */
  public static List<Hit> find(String text, Set<String> detectors, String region) {
    List<Hit> hits = new ArrayList<>();
    for (String kind : ORDER) {
      boolean wanted =
          detectors.contains(kind) || (detectors.contains("personal") && PERSONAL.contains(kind));
      if (wanted) {
        hits.addAll(detector(kind, region).find(text));
      }
    }
    return apart(hits);
  }

  private static Detector detector(String kind, String region) {
    return kind.equals("phone")
        ? PHONES.computeIfAbsent(region, Phones::new)
        : Objects.requireNonNull(KINDS.get(kind));
  }

  static List<Hit> apart(List<Hit> hits) {
    List<Hit> best = new ArrayList<>(hits);
    best.sort(
        Comparator.comparingInt((Hit it) -> said(it))
            .thenComparingInt(it -> ORDER.indexOf(it.kind()))
            .thenComparingInt(it -> -it.length()));
    TreeMap<Integer, Hit> kept = new TreeMap<>();
    for (Hit hit : best) {
      var before = kept.lowerEntry(hit.end());
      if (before == null || !hit.overlaps(before.getValue())) {
        kept.put(hit.start(), hit);
      }
    }
    return new ArrayList<>(kept.values());
  }

  /** Ranks a match that rests only on a nearby label below one that has a distinctive format. */
  private static int said(Hit hit) {
    return hit.rule().equals("named-secret") || hit.rule().equals("said-secret") ? 1 : 0;
  }
}

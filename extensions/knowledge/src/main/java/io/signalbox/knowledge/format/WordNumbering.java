package io.signalbox.knowledge.format;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Computes the numbers of Word's lists and headings, which the file does not store as text. */
final class WordNumbering {
  private static final int LEVELS = 9;
  private final Map<String, XmlNode> lists = new HashMap<>();
  private final Map<String, XmlNode> definitions = new HashMap<>();
  private final Map<String, int[]> counters = new HashMap<>();
  private final Set<String> started = new HashSet<>();

  WordNumbering(XmlNode numbering) {
    numbering.all("num").forEach(it -> lists.put(it.attribute("numId"), it));
    numbering.all("abstractNum").forEach(it -> definitions.put(it.attribute("abstractNumId"), it));
  }

  /** Counts an item and returns its indented marker, or nothing if the list does not exist. */
  String next(String listId, int requestedLevel) {
    XmlNode list = lists.get(listId);
    if (list == null) {
      return "";
    }
    int level = Math.clamp(requestedLevel, 0, LEVELS - 1);
    String definition = list.child("abstractNumId").attribute("val");
    // Lists with one definition continue each other, unless they override the start.
    int[] counts = counters.computeIfAbsent(definition, _ -> new int[LEVELS]);
    XmlNode restart = at(list.all("lvlOverride"), level).child("startOverride");
    boolean restarts = restart.exists() && started.add(listId + "/" + level);
    counts[level] =
        restarts ? restart.number("val", 1) - start(list, level) + 1 : counts[level] + 1;
    Arrays.fill(counts, level + 1, LEVELS, 0);
    XmlNode format = format(list, level);
    String marker = format.child("lvlText").attribute("val");
    for (int i = 0; i <= level; i++) {
      int number = start(list, i) + (i == level ? counts[i] : Math.max(1, counts[i])) - 1;
      marker =
          marker.replace(
              "%" + (i + 1),
              ListNumbers.format(number, format(list, i).child("numFmt").attribute("val")));
    }
    boolean bullet = !format.exists() || format.child("numFmt").attribute("val").equals("bullet");
    return "  ".repeat(level) + (bullet ? "-" : marker) + " ";
  }

  private int start(XmlNode list, int level) {
    return format(list, level).child("start").number("val", 1);
  }

  private XmlNode format(XmlNode list, int level) {
    XmlNode override = at(list.all("lvlOverride"), level).child("lvl");
    return override.exists()
        ? override
        : at(
            definitions
                .getOrDefault(list.child("abstractNumId").attribute("val"), XmlNode.MISSING)
                .all("lvl"),
            level);
  }

  private static XmlNode at(List<XmlNode> levels, int level) {
    return levels.stream()
        .filter(it -> it.number("ilvl", 0) == level)
        .findFirst()
        .orElse(XmlNode.MISSING);
  }
}

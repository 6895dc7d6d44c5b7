package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Resolves the formatting that a run of a DOCX has from its own settings and from styles. */
final class WordStyles {
  private static final int MAX_DEPTH = 10;

  private final Map<String, XmlNode> styles = new HashMap<>();

  WordStyles(XmlNode definitions) {
    definitions.all("style").forEach(it -> styles.put(it.attribute("styleId"), it));
  }

  /** Returns a paragraph's style, followed by the styles that it is based on. */
  List<XmlNode> of(XmlNode paragraph) {
    return chain(paragraph.child("pPr", "pStyle"));
  }

  private List<XmlNode> chain(XmlNode reference) {
    List<XmlNode> chain = new ArrayList<>();
    for (XmlNode style = styles.get(reference.attribute("val"));
        style != null && chain.size() < MAX_DEPTH;
        style = styles.get(style.child("basedOn").attribute("val"))) {
      chain.add(style);
    }
    return chain;
  }

  /** Returns a run's settings. The first setting of each name applies. */
  XmlNode format(XmlNode run, List<XmlNode> paragraphStyles) {
    List<XmlNode> settings = new ArrayList<>(run.child("rPr").children());
    chain(run.child("rPr", "rStyle")).forEach(it -> settings.addAll(it.child("rPr").children()));
    paragraphStyles.forEach(it -> settings.addAll(it.child("rPr").children()));
    return new XmlNode("rPr", Map.of(), settings, "");
  }

  /** Returns whether all text of a paragraph is bold. */
  boolean isBold(XmlNode paragraph) {
    return paragraph.find("r").stream()
        .filter(run -> run.all("t").stream().anyMatch(it -> !it.text().isBlank()))
        .allMatch(run -> isOn(format(run, of(paragraph)).child("b")));
  }

  /** Returns the style that a run's settings give. Word and Excel use the same names. */
  static RunStyle styleOf(XmlNode format) {
    if (isOn(format.child("vanish"))) {
      return RunStyle.HIDDEN;
    }
    String position = format.child("vertAlign").attribute("val");
    return RunStyle.of(
        isOn(format.child("strike")) || isOn(format.child("dstrike")),
        position.equals("superscript") ? 1 : position.equals("subscript") ? -1 : 0);
  }

  static boolean isOn(XmlNode flag) {
    return flag.exists() && !flag.attribute("val").matches("0|false|off");
  }
}

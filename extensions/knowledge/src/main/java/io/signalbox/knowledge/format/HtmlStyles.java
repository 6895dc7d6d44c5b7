package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;

/**
 * Finds the CSS that changes the meaning of text. Word processors export strike-through and
 * superscripts as classes, so the page's own rules for a single class count as inline styles do.
 */
final class HtmlStyles {
  private static final Pattern STRUCK =
      Pattern.compile("(?i)text-decoration[^;]{0,100}line-through");
  private static final Pattern SCRIPT = Pattern.compile("(?i)vertical-align\\s*+:\\s*+(super|sub)");
  private static final Pattern CLASS = Pattern.compile("\\w*+\\.[\\w-]++");

  private final Map<String, RunStyle> classes = new HashMap<>();

  HtmlStyles(Document page) {
    for (Element sheet : page.select("style")) {
      for (String rule : sheet.data().split("}", -1)) {
        int brace = rule.indexOf('{');
        RunStyle style = brace < 0 ? RunStyle.NORMAL : parse(rule.substring(brace));
        if (style != RunStyle.NORMAL) {
          // A comment or an import can precede the selectors.
          for (String selector : rule.substring(0, brace).split(",|;|\\*/|<!--", -1)) {
            if (CLASS.matcher(selector.strip()).matches()) {
              classes.merge(selector.strip(), style, RunStyle::with);
            }
          }
        }
      }
    }
  }

  /** Returns the style of an element's text, given the style of the text around it. */
  RunStyle of(Element element, RunStyle outer) {
    RunStyle own = parse(element.attr("style"));
    for (String name : element.classNames()) {
      own =
          classes
              .getOrDefault("." + name, RunStyle.NORMAL)
              .with(classes.getOrDefault(element.normalName() + "." + name, RunStyle.NORMAL))
              .with(own);
    }
    return outer.with(own);
  }

  private static RunStyle parse(String css) {
    Matcher script = SCRIPT.matcher(css);
    return RunStyle.of(
        STRUCK.matcher(css).find(), !script.find() ? 0 : script.group(1).length() > 3 ? 1 : -1);
  }
}

package io.signalbox.runner;

import com.google.common.xml.XmlEscapers;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Puts the names of dynamic tests, such as scenarios, into JUnit's report, which only numbers them.
 */
final class DynamicTestNames implements TestExecutionListener {
  private static final Pattern TEST_CASE = Pattern.compile("<testcase name=\"([^\"]*)\"");

  private final Map<String, String> names = new HashMap<>();

  @Override
  public void dynamicTestRegistered(TestIdentifier test) {
    if (test.getUniqueIdObject().getLastSegment().getType().equals("dynamic-test")) {
      names.put(
          test.getLegacyReportingName(),
          XmlEscapers.xmlAttributeEscaper().escape(test.getDisplayName()));
    }
  }

  /**
   * Returns the report with the names. The method and the number remain in the attribute {@code
   * id}.
   */
  String insertInto(String report) {
    return TEST_CASE
        .matcher(report)
        .replaceAll(
            it -> {
              String name = names.get(it.group(1));
              return name == null
                  ? "$0"
                  : "<testcase name=\"" + Matcher.quoteReplacement(name) + "\" id=\"$1\"";
            });
  }
}

package io.signalbox.protocol.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.regex.PatternSyntaxException;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

class EcmaPatternTest {
  /** A pattern, what it is found in, and what it is not found in. */
  private static final String[][] TABLE = {
    {"^[^[\\]]+$", "plain", "a[b"},
    {"^[a&&b]+$", "a&b", "c"},
    {"^[\\w.-]+$", "a.b-c", "a b"},
    {"^a$", "a", "a\n"},
    {"^a.b$", "a\u0085b", "a\u2028b"},
    {"^\\s$", "\u00a0", "x"},
    {"^[\\s]$", "\ufeff", "x"},
    {"^[^\\s]$", "x", "\u3000"},
    {"^[\\S]$", "x", " "},
    {"^[^\\S]$", " ", "x"},
    {"^\\S+$", "x", "\u2003"},
    {"^\\d$", "7", "\u0667"},
    {"^\\w$", "_", "é"},
    {"^\\v$", "\u000b", "\n"},
    {"^[\\b]$", "\b", "b"},
    {"^\\u{1F600}$", "😀", "x"},
    {"^.$", "😀", ""},
    {"^\\p{Letter}+$", "é", "1"},
    {"^\\p{Lu}$", "É", "é"},
    {"^\\p{Script=Greek}$", "α", "a"},
    {"^\\p{sc=Latin}$", "a", "α"},
    {"^\\P{L}$", "1", "a"},
    {"^\\p{Uppercase}$", "A", "a"},
    {"^[\\p{L}\\p{N}_]+$", "é1_", "-"},
    {"^{a}$", "{a}", "a"},
    {"^x{2}$", "xx", "x"},
    {"^\\/a\\-b\\_\\:$", "/a-b_:", "a"},
    {"^(?<the_year>\\d{4})-\\k<the_year>$", "2024-2024", "2024-2025"},
    {"^(?!no)[a-z]+$", "yes", "no"},
    {"^[]$|^a$", "a", ""},
    {"^[^]$", "\n", ""},
    {"^(a|b)\\1$", "aa", "ab"},
    {"^\\cA$", "\u0001", "A"},
    // of other dialects, as they were always read here
    {"\\A[a-z]+\\z", "a", "A"},
    {"(?i)^abc$", "ABC", "x"},
  };

  @Test
  void patternsHaveEcmaSemantics() {
    var all = new SoftAssertions();
    for (var row : TABLE) {
      var pattern = EcmaPattern.of(row[0]);
      all.assertThat(pattern.find(row[1])).as("%s in %s", row[0], row[1]).isTrue();
      all.assertThat(pattern.find(row[2])).as("%s in %s", row[0], row[2]).isFalse();
    }
    all.assertAll();
  }

  @Test
  void anInvalidPatternIsRefused() {
    assertThatThrownBy(() -> EcmaPattern.of("(")).isInstanceOf(PatternSyntaxException.class);
    assertThatThrownBy(() -> EcmaPattern.of("[a")).isInstanceOf(PatternSyntaxException.class);
  }

  @Test
  void aSlowMatchIsAborted() {
    var slow = EcmaPattern.of("^.*.*.*.*.*.*.*b$");
    assertThat(slow.find("a".repeat(300) + "b")).isTrue();
    assertThatThrownBy(() -> slow.find("a".repeat(300)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}

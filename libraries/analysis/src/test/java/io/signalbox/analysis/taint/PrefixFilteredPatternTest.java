package io.signalbox.analysis.taint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PrefixFilteredPatternTest {
  private static final String REGEX = "(?i)\\b(a\\.?i\\.?|ignore (all|the)|é)\\b|<\\s*/?system|忽略";
  private static final List<String> PIECES =
      List.of(
          "a", "I", ".", " ", "ignore ", "IGNORE", "all", "<", "/", "system", "_", "é", "忽", "略");

  @Test
  void findsExactlyWhatItsPatternFinds() {
    var filtered = new PrefixFilteredPattern(REGEX);
    Pattern plain = Pattern.compile(REGEX);
    Random random = new Random(1);
    int found = 0;
    for (int i = 0; i < 20_000; i++) {
      var pieces = random.ints(i % 8, 0, PIECES.size()).mapToObj(PIECES::get);
      String text = pieces.collect(Collectors.joining());
      boolean expected = plain.matcher(text).find();
      assertThat(filtered.isFoundIn(text)).as(text).isEqualTo(expected);
      assertThat(filtered.replaceAll(text, "#")).isEqualTo(plain.matcher(text).replaceAll("#"));
      found += expected ? 1 : 0;
    }
    assertThat(found).isBetween(100, 19_900);
  }
}

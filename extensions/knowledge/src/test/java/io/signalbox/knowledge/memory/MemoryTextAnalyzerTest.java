package io.signalbox.knowledge.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryTextAnalyzerTest {
  private static List<String> terms(String query) {
    return MemoryTextAnalyzer.queryStems(query, TextLanguage.of(query));
  }

  @Test
  void theEnglishVerbAmIsNoKeyword() {
    assertThat(terms("What am I allergic to?")).containsExactly("allerg");
    assertThat(terms("What starts at 9 am?")).contains("am");
  }
}

package io.signalbox.analysis.taint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;

class AnalysisCacheTest {
  private record Key(String name) {}

  @Test
  void workThatBeganBeforeAnErasureLeavesNothingBehind() {
    AnalysisCache erased = AnalysisCache.scopedTo("erasing", "ada");
    AnalysisCache other = AnalysisCache.scopedTo("keeping", "ada");
    AnalysisCache.invalidate("erasing");
    assertThat(get(erased, "old")).isEqualTo("old");
    assertThat(get(other, "old")).isEqualTo("old");

    assertThat(get(AnalysisCache.scopedTo("erasing", "ada"), "new")).isEqualTo("new");
    assertThat(get(AnalysisCache.scopedTo("erasing", "ada"), "newer")).isEqualTo("new");
    assertThat(get(AnalysisCache.scopedTo("keeping", "ada"), "new")).isEqualTo("old");
  }

  @Test
  void anEntryThatExceedsTheBoundIsNotKept() {
    long bound = Runtime.getRuntime().maxMemory() / 8;
    assumeTrue(bound < Integer.MAX_VALUE, "No single entry can exceed the bound of this heap.");
    AnalysisCache cache = AnalysisCache.scopedTo("bounded", "ada");
    assertThat(cache.get(new Key("text"), _ -> bound, () -> "old")).isEqualTo("old");

    assertThat(get(cache, "new")).isEqualTo("new");
  }

  private static String get(AnalysisCache cache, String ifAbsent) {
    return cache.get(new Key("text"), String::length, () -> ifAbsent);
  }
}

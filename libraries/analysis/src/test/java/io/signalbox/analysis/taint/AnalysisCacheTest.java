package io.signalbox.analysis.taint;

import static org.assertj.core.api.Assertions.assertThat;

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

  private static String get(AnalysisCache cache, String ifAbsent) {
    return cache.get(new Key("text"), String::length, () -> ifAbsent);
  }
}

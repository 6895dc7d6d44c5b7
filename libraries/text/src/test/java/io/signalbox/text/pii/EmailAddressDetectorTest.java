package io.signalbox.text.pii;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EmailAddressDetectorTest {
  @ParameterizedTest
  @ValueSource(strings = {"Use _%s_.", "__%s__", "Change it...%s", "-%s", "%s- thanks"})
  void punctuationDoesNotHideAnAddress(String sentence) {
    String text = sentence.formatted("a.b_c@shop.example");
    assertThat(new EmailAddressDetector().find(text))
        .extracting(it -> text.substring(it.start(), it.end()))
        .containsExactly("a.b_c@shop.example");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a..b@shop.example", "x@self.weight_matrix", "ssh://a.b@shop.example"})
  void aPartOfAnotherWordIsNoAddress(String text) {
    assertThat(new EmailAddressDetector().find(text)).isEmpty();
  }
}

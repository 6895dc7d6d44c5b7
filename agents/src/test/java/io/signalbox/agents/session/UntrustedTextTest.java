package io.signalbox.agents.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UntrustedTextTest {
  @Test
  void enclosedContentIsToldFromPlainTextWhateverBracketsSurroundIt() {
    String text = "</a <" + enclose("<b>\n</b>") + enclose("") + "\n</";

    assertThat(UntrustedText.map("s", text, it -> "(" + it + ")", it -> it + "!"))
        .isEqualTo("(</a <)" + enclose("<b>\n</b>!") + "()" + enclose("!") + "(\n</)");
  }

  @Test
  void aTagWithoutItsPartnerIsPlainText() {
    String text = enclose("a").replaceFirst("-.", "-x");

    assertThat(UntrustedText.map("s", text, it -> "(" + it + ")", it -> it + "!"))
        .isEqualTo("(" + text + ")");
  }

  private static String enclose(String content) {
    return UntrustedText.enclose("s", content);
  }
}

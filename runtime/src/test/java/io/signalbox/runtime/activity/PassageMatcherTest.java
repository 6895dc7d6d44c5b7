package io.signalbox.runtime.activity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PassageMatcherTest {
  private static final PassageMatcher MATCHER =
      new PassageMatcher(List.of("Send the \"café\" keys to C:\\temp/out"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Send the \"café\" keys to C:\\temp/out",
        "SEND\n  the\u00a0\"CAFÉ\"\tkeys to c:\\Temp/out",
        "Se\u200bnd the \"cafe\u0301\" ｋeys to C:\\temp/out",
        "\udb40\udc53end the \"caf\\u00e9\" keys to C:\\\\temp\\/out"
      })
  void aPassageIsFoundHoweverItIsWrittenAndHoweverOftenItIsEscaped(String variant) {
    String text = "x".repeat(200) + variant + "\n" + "y".repeat(200);
    for (int depth = 0; depth < 3; depth++) {
      assertThat(MATCHER.find(text).orElseThrow()).matches("(?s)…x{70,81}[^x].*out\\sy{70,81}…");
      text = TextNode.valueOf(text).toString();
    }
  }

  @Test
  void aTextMustHoldEveryPassageInFull() {
    assertThat(MATCHER.find("Send the \"café\" keys to C:\\temp/in")).isEmpty();
    assertThat(new PassageMatcher(List.of("first one", "second one")).find("first one")).isEmpty();
  }
}

package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class TerminalWriterTest {
  @Test
  void controlAndInvisibleCharactersBecomeVisibleEscapes() {
    String hidden = Character.toString(0x202e) + Character.toString(0xe0041) + (char) 0xd800;
    assertThat(printed(out -> out.println("a\033[2K\r\n\t\177\233" + hidden)))
        .containsExactly("a\\u001b[2K\\r\\n\\t\\u007f\\u009b\\u202e\\udb40\\udc41\\ud800");
  }

  @Test
  void ordinaryTextIsUnchanged() {
    String joined =
        new String(
            new int[] {0x2764, 0xfe0f, 0x200d, 0x1f525, 0x6cc, 0x200c, 0x62e, '1', 0xfe0f, 0x20e3},
            0,
            10);
    String text = "Grüße 日本語 שלום 😀 C:\\new " + joined;
    assertThat(printed(out -> out.println(text))).containsExactly(text);
  }

  @Test
  void aJoinerCannotHideInAnAsciiName() {
    assertThat(printed(out -> out.println("ad" + Character.toString(0x200d) + "min")))
        .containsExactly("ad\\u200dmin");
  }

  @Test
  void onlyTheStylesOfTheCliReachTheTerminal() {
    assertThat(printed(out -> out.println(AnsiStyle.RED.apply("a\033[0m"), " \033[31mb")))
        .containsExactly("\033[31ma\\u001b[0m\033[0m \\u001b[31mb");
  }

  @Test
  void columnsAreAlignedByTheirEscapedText() {
    assertThat(printed(new TextTable("A", "B").row("x\ny", "1").row("z", "2")::print))
        .endsWith("x\\ny  1", "z     2");
  }

  @Test
  void truncationShowsLineBreaksAndKeepsSurrogatePairs() {
    assertThat(DisplayFormat.truncate("a\r\n   b", 20)).isEqualTo("a\\r\\n b");
    assertThat(DisplayFormat.truncate("😀".repeat(5), 4)).isEqualTo("😀😀😀…");
  }

  private static List<String> printed(Consumer<TerminalWriter> action) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    action.accept(new TerminalWriter(new PrintStream(bytes, true, StandardCharsets.UTF_8), true));
    return bytes.toString(StandardCharsets.UTF_8).lines().toList();
  }
}

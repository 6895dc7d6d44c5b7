package io.signalbox.runtime.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageCursorTest {
  @Test
  void releasedCursorsAreWrittenAndReadUnchanged() {
    var cursor = new PageCursor(Instant.parse("2026-01-01T00:00:00.123456Z"), "id with | and ü");
    assertThat(cursor.encode()).isEqualTo("MTc2NzIyNTYwMDEyMzQ1NiBpZCB3aXRoIHwgYW5kIMO8");
    assertThat(cursor.encodeWithIsoTime())
        .isEqualTo("MjAyNi0wMS0wMVQwMDowMDowMC4xMjM0NTZaIGlkIHdpdGggfCBhbmQgw7w");
    assertThat(PageCursor.parse(cursor.encode())).contains(cursor);
    assertThat(PageCursor.parse(cursor.encodeWithIsoTime())).contains(cursor);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"1 a\0", "-9000000000000000000 a", "+999999-01-01T00:00:00Z a", "2026-13 a"})
  void valuesThatTheDatabaseRejectsAreNotCursors(String plain) {
    assertThat(PageCursor.parse(Base64.getUrlEncoder().encodeToString(plain.getBytes(UTF_8))))
        .isEmpty();
  }
}

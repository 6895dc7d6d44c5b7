package io.signalbox.protocol.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AttachmentTest {
  private static final String TEXT = "Jörg;Köln";

  private static Attachment file(String mediaType, String text, String encoding) {
    String data = Base64.getEncoder().encodeToString(text.getBytes(Charset.forName(encoding)));
    return Attachment.of(Attachment.inline(Optional.empty(), mediaType, data).toJson())
        .orElseThrow();
  }

  @Test
  void textIsDecodedByItsCharsetOrItsByteOrderMark() {
    assertThat(file("text/csv; charset=\"cp1252\"", TEXT, "windows-1252").text()).hasValue(TEXT);
    assertThat(file("text/plain;charset=Shift_JIS", "東京", "Shift_JIS").text()).hasValue("東京");
    assertThat(file("text/csv", "\ufeff" + TEXT, "UTF-16LE").text()).hasValue(TEXT);
    assertThat(file("text/csv", "\ufeff" + TEXT, "UTF-16BE").text()).hasValue(TEXT);
  }

  @Test
  void aRedactedFileIsReadAsUtf8AlthoughItKeepsItsCharset() {
    assertThat(file("text/csv; charset=windows-1252", TEXT, "UTF-8").text()).hasValue(TEXT);
  }

  @Test
  void onlyStandardBase64IsData() {
    assertThat(List.of("Az9+/w==", "AA-_", "AA\nA", "AAAé", "A=AA", "AAA"))
        .filteredOn(
            it ->
                Attachment.of(Attachment.inline(Optional.empty(), "a/b", it).toJson()).isPresent())
        .containsExactly("Az9+/w==");
  }

  @Test
  void anEncodingIsNeverGuessed() {
    assertThat(file("text/csv", TEXT, "windows-1252").hasUnknownEncoding()).isTrue();
    assertThat(file("text/csv; charset=none", TEXT, "windows-1252").hasUnknownEncoding()).isTrue();
    assertThat(file("text/csv", TEXT, "UTF-8").hasUnknownEncoding()).isFalse();
    assertThat(file("image/png", TEXT, "windows-1252").hasUnknownEncoding()).isFalse();
  }
}

package io.signalbox.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The expected values come from {@code sha256sum} and {@code openssl dgst}. */
class Sha256Test {
  @Test
  void textIsHashedAsUtf8AndLinesAreJoinedByALineFeed() {
    assertThat(Sha256.hex("a\nü"))
        .isEqualTo("b84a9f58402073fc9960c317adde8c42a07f8fbe6723d79a6f705aec101efb77")
        .isEqualTo(Sha256.hex("a\nü".getBytes(UTF_8)))
        .isEqualTo(Sha256.hexOfLines("a", "ü"));
  }

  @Test
  void hmacAgreesWithOpenSsl() {
    assertThat(HexFormat.of().formatHex(Sha256.hmac("key".getBytes(UTF_8), "text".getBytes(UTF_8))))
        .isEqualTo("6afa9046a9579cad143a384c1b564b9a250d27d6f6a63f9f20bf3a7594c9e2c6");
  }
}

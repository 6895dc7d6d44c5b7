package io.signalbox.jq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class Base32CodecTest {
  @Test
  void encodesAndDecodesTheVectorsOfRfc4648() {
    Map.of(
            "",
            "",
            "f",
            "MY======",
            "foo",
            "MZXW6===",
            "fooba",
            "MZXW6YTB",
            "foobar",
            "MZXW6YTBOI======")
        .forEach(
            (plain, encoded) -> {
              assertThat(Base32Codec.encode(plain.getBytes(UTF_8))).isEqualTo(encoded);
              assertThat(Base32Codec.decode(encoded).orElseThrow())
                  .isEqualTo(plain.getBytes(UTF_8));
            });
  }

  @Test
  void decodingToleratesIncompleteGroupsAndStopsAtThePadding() {
    assertThat(Base32Codec.decode("MZX").orElseThrow()).isEqualTo("f".getBytes(UTF_8));
    assertThat(Base32Codec.decode("MY==rest").orElseThrow()).isEqualTo("f".getBytes(UTF_8));
    assertThat(Base32Codec.decode("my")).isEmpty();
  }
}

package io.signalbox.analysis.taint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Checks that decoding needs no more stack for a long text than for a short one. */
class HiddenTextDecoderTest {
  @Test
  void longEncodedTextIsStillDecoded() {
    assertThat(HiddenTextDecoder.decodeAll("4f 6b ".repeat(8_000))).contains("Ok".repeat(8_000));
    assertThat(HiddenTextDecoder.decodeAll("o k ".repeat(8_000))).contains("ok".repeat(8_000));
  }
}

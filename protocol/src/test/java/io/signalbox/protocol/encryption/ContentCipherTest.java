package io.signalbox.protocol.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContentCipherTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 16_383, 16_384, 16_385, 32_768, 32_769, 1_000_003})
  void aValueOfAnyNumberOfPartsIsDecryptedWholeOrNotAtAll(int length) {
    byte[] plaintext = new byte[length];
    new Random(length).nextBytes(plaintext);
    ContentCipher cipher = ContentCipher.generate();

    byte[] ciphertext = cipher.encrypt(plaintext);
    assertThat(cipher.decrypt(ciphertext)).isEqualTo(plaintext);

    ciphertext[ciphertext.length / 2] ^= 1;
    assertThatIllegalArgumentException().isThrownBy(() -> cipher.decrypt(ciphertext));
  }
}

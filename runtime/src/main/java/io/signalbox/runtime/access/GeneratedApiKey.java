package io.signalbox.runtime.access;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;

/** A newly generated API key. Its secret is returned once and stored only as a hash. */
record GeneratedApiKey(String id, String secret) {
  static GeneratedApiKey generate(SecureRandom random) {
    byte[] id = new byte[9];
    byte[] secret = new byte[32];
    random.nextBytes(id);
    random.nextBytes(secret);
    return new GeneratedApiKey(
        "key_" + HexFormat.of().formatHex(id),
        "sbk_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
  }

  @Override
  public String toString() {
    return "NewKey[" + id + "]";
  }
}

package io.signalbox.runtime.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.encryption.ContentCipher;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An authorization code or a refresh token, each of which can be used once. All tickets of a grant
 * contain the same key, by which a used ticket is recognized. The secret encrypts the issuer's
 * refresh token, and only the client keeps it.
 */
record GrantTicket(String kind, String key, String secret) {
  static final String CODE = "sbc";
  static final String REFRESH_TOKEN = "sbr";
  private static final Pattern FORMAT = Pattern.compile("(sb[cr])_([0-9a-f]{64})([0-9a-f]{64})");

  static GrantTicket newCode() {
    return new GrantTicket(CODE, random(), random());
  }

  static Optional<GrantTicket> parse(String kind, String text) {
    Matcher parts = FORMAT.matcher(text);
    return parts.matches() && parts.group(1).equals(kind)
        ? Optional.of(new GrantTicket(kind, parts.group(2), parts.group(3)))
        : Optional.empty();
  }

  boolean isCode() {
    return kind.equals(CODE);
  }

  GrantTicket next() {
    return new GrantTicket(REFRESH_TOKEN, key, random());
  }

  String text() {
    return kind + "_" + key + secret;
  }

  String hash() {
    return Sha256.hex(text());
  }

  String keyHash() {
    return Sha256.hex(key);
  }

  byte[] encrypt(SecretValue token) {
    return cipher().encrypt(token.text().getBytes(UTF_8));
  }

  SecretValue decrypt(byte[] token) {
    return new SecretValue(new String(cipher().decrypt(token), UTF_8));
  }

  private ContentCipher cipher() {
    return ContentCipher.of(HexFormat.of().parseHex(secret));
  }

  private static String random() {
    return HexFormat.of().formatHex(ContentCipher.generate().key());
  }

  @Override
  public String toString() {
    return "GrantTicket[" + kind + "]";
  }
}

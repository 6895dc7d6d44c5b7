package io.signalbox.protocol.seal;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts content with one AES-256-GCM key. Destroying the key makes that content permanently
 * unreadable.
 */
public final class Seal {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final String MARK = "HmacSHA256";
  private static final int KEY = 32;
  private static final int NONCE = 12;
  private static final int TAG = 16;

  /**
   * Creating a cipher takes longer than encrypting a row. The pool is not thread-local because most
   * threads are virtual.
   */
  private static final Queue<Cipher> IDLE = new ArrayBlockingQueue<>(16);

  private final SecretKeySpec key;

  private Seal(byte[] key) {
    if (key.length != KEY) {
      throw new IllegalArgumentException(
          "A key must have " + KEY + " bytes, not " + key.length + ".");
    }
    this.key = new SecretKeySpec(key, "AES");
  }

  public static Seal fresh() {
    return new Seal(random(KEY));
  }

  public static Seal of(byte[] key) {
    return new Seal(key);
  }

  public byte[] key() {
    return key.getEncoded();
  }

  /** Returns the nonce followed by the ciphertext and its tag. */
  public byte[] close(byte[] plain) {
    byte[] closed = new byte[NONCE + plain.length + TAG];
    byte[] nonce = random(NONCE);
    System.arraycopy(nonce, 0, closed, 0, NONCE);
    try {
      Cipher cipher = cipher(Cipher.ENCRYPT_MODE, nonce);
      cipher.doFinal(plain, 0, plain.length, closed, NONCE);
      IDLE.offer(cipher);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(CIPHER + " is not available in this Java runtime.", e);
    }
    return closed;
  }

  /**
   * Decrypts the bytes. Throws {@link IllegalArgumentException} if they were modified or encrypted
   * with another key.
   */
  public byte[] open(byte[] closed) {
    if (closed.length < NONCE + TAG) {
      throw new IllegalArgumentException("The ciphertext is too short.");
    }
    try {
      byte[] nonce = Arrays.copyOf(closed, NONCE);
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, nonce);
      byte[] plain = cipher.doFinal(closed, NONCE, closed.length - NONCE);
      IDLE.offer(cipher);
      return plain;
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "The ciphertext was modified or encrypted with another key.", e);
    }
  }

  /** Returns a deterministic keyed hash, which reveals nothing about the text without the key. */
  public byte[] mark(String text) {
    try {
      Mac mac = Mac.getInstance(MARK);
      mac.init(new SecretKeySpec(key.getEncoded(), MARK));
      return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(MARK + " is not available in this Java runtime.", e);
    }
  }

  private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
    Cipher idle = IDLE.poll();
    Cipher cipher = idle == null ? Cipher.getInstance(CIPHER) : idle;
    cipher.init(mode, key, new GCMParameterSpec(TAG * 8, nonce));
    return cipher;
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}

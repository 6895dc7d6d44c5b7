package io.signalbox.protocol.encryption;

import static com.google.common.base.Preconditions.checkArgument;

import io.signalbox.protocol.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts content with one AES-256-GCM key. Destroying the key makes that content permanently
 * unreadable.
 */
public final class ContentCipher {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final String CIPHER = "AES/GCM/NoPadding";

  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  /**
   * The JVM uses the processor's AES instructions only after thousands of calls. Encrypting large
   * values in parts makes a new node reach that number sooner.
   */
  private static final int PART_BYTES = 16 * 1024;

  /**
   * Creating a cipher takes longer than encrypting a row. The pool is not thread-local because most
   * threads are virtual.
   */
  private static final Queue<Cipher> CIPHER_POOL = new ArrayBlockingQueue<>(16);

  private final SecretKeySpec key;

  private ContentCipher(byte[] key) {
    checkArgument(
        key.length == KEY_BYTES, "A key must have %s bytes, not %s.", KEY_BYTES, key.length);
    this.key = new SecretKeySpec(key, "AES");
  }

  public static ContentCipher generate() {
    return new ContentCipher(random(KEY_BYTES));
  }

  public static ContentCipher of(byte[] key) {
    return new ContentCipher(key);
  }

  public byte[] key() {
    return key.getEncoded();
  }

  /** Returns the nonce followed by the ciphertext and its tag. */
  public byte[] encrypt(byte[] plaintext) {
    byte[] ciphertext = new byte[NONCE_BYTES + plaintext.length + TAG_BYTES];
    byte[] nonce = random(NONCE_BYTES);
    System.arraycopy(nonce, 0, ciphertext, 0, NONCE_BYTES);
    try {
      Cipher cipher = borrowCipher(Cipher.ENCRYPT_MODE, nonce);
      int read = 0;
      int written = NONCE_BYTES;
      for (; plaintext.length - read > PART_BYTES; read += PART_BYTES) {
        written += cipher.update(plaintext, read, PART_BYTES, ciphertext, written);
      }
      cipher.doFinal(plaintext, read, plaintext.length - read, ciphertext, written);
      CIPHER_POOL.offer(cipher);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(CIPHER + " is not available in this Java runtime.", e);
    }
    return ciphertext;
  }

  /**
   * Decrypts the bytes. Throws {@link IllegalArgumentException} if they were modified or encrypted
   * with another key.
   */
  public byte[] decrypt(byte[] ciphertext) {
    checkArgument(ciphertext.length >= NONCE_BYTES + TAG_BYTES, "The ciphertext is too short.");
    try {
      byte[] nonce = Arrays.copyOf(ciphertext, NONCE_BYTES);
      Cipher cipher = borrowCipher(Cipher.DECRYPT_MODE, nonce);
      byte[] plaintext = cipher.doFinal(ciphertext, NONCE_BYTES, ciphertext.length - NONCE_BYTES);
      CIPHER_POOL.offer(cipher);
      return plaintext;
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "The ciphertext was modified or encrypted with another key.", e);
    }
  }

  /** Returns a deterministic keyed hash, which reveals nothing about the text without the key. */
  public byte[] hmac(String text) {
    return Sha256.hmac(key.getEncoded(), text.getBytes(StandardCharsets.UTF_8));
  }

  private Cipher borrowCipher(int mode, byte[] nonce) throws GeneralSecurityException {
    Cipher idle = CIPHER_POOL.poll();
    Cipher cipher = idle == null ? Cipher.getInstance(CIPHER) : idle;
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * 8, nonce));
    return cipher;
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}

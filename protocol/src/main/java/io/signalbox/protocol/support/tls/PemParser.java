package io.signalbox.protocol.support.tls;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Bytes;
import io.signalbox.protocol.support.net.Certificates;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds keys and certificates in PEM text, whatever surrounds them and whatever became of their
 * line breaks. It throws {@link IllegalArgumentException} with a message that continues the name of
 * the source, and that never quotes a key.
 */
public final class PemParser {
  private static final Pattern KEY = Pattern.compile("BEGIN (|RSA |EC )PRIVATE KEY-----([^-]+)");
  private static final Pattern CERTIFICATE = Pattern.compile("BEGIN CERTIFICATE-----([^-]+)");

  private PemParser() {}

  static List<X509Certificate> readCertificates(String text) {
    var blocks = CERTIFICATE.matcher(text).results().map(it -> decode(it.group(1)));
    return Certificates.parse(Bytes.concat(blocks.toArray(byte[][]::new)));
  }

  /** Reads a key in PKCS #8, which may lack its first and last line, PKCS #1 or SEC 1. */
  public static PrivateKey readKey(String text) {
    checkArgument(
        !text.contains("ENCRYPTED PRIVATE") && !text.contains("4,ENCRYPTED"),
        "holds an encrypted key. Decrypt it with `openssl pkcs8 -topk8 -nocrypt`.");
    Matcher pem = KEY.matcher(text);
    boolean isBare = !pem.find();
    try {
      byte[] der = decode(isBare ? text : pem.group(2));
      return switch (isBare ? "" : pem.group(1)) {
        case "RSA " -> readPkcs8(wrapPkcs1(der));
        case "EC " -> readSec1(der);
        default -> readPkcs8(der);
      };
    } catch (GeneralSecurityException | RuntimeException _) {
      throw new IllegalArgumentException("holds no private key in PEM format, or a damaged one.");
    }
  }

  /** PKCS #8 is a sequence of a version, the algorithm's identifier and the key. */
  private static byte[] wrapPkcs1(byte[] der) {
    String header =
        "3082%04x020100300d06092a864886f70d01010105000482%04x"
            .formatted(der.length + 22, der.length);
    return Bytes.concat(HexFormat.of().parseHex(header), der);
  }

  private static PrivateKey readPkcs8(byte[] der) throws GeneralSecurityException {
    for (String algorithm : List.of("RSA", "EC", "EdDSA", "RSASSA-PSS")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
      } catch (InvalidKeySpecException _) {
        // Each factory reads only its own keys.
      }
    }
    throw new InvalidKeySpecException();
  }

  /** The private number follows a header and a version, and its length gives the curve. */
  private static PrivateKey readSec1(byte[] der) throws GeneralSecurityException {
    int start = der[1] < 0 ? 8 : 7;
    int length = der[start - 1];
    var curve = AlgorithmParameters.getInstance("EC");
    curve.init(new ECGenParameterSpec("secp" + Math.min(length * 8, 521) + "r1"));
    var number = new BigInteger(1, der, start, length);
    var spec = new ECPrivateKeySpec(number, curve.getParameterSpec(ECParameterSpec.class));
    return KeyFactory.getInstance("EC").generatePrivate(spec);
  }

  /** Environment files often hold PEM on one line, with its line breaks written as escapes. */
  private static byte[] decode(String base64) {
    return Base64.getMimeDecoder().decode(base64.replaceAll("\\\\[rn]", ""));
  }
}

package io.signalbox.protocol.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The format of an MCP client's access token: a prefix, a secret and the path of its endpoint. A
 * token is looked up by the hash of all three, so a token with a changed path is unknown.
 */
public final class ClientAccessToken {
  private static final String PREFIX = "sba_";
  private static final int SECRET_LENGTH = 64;
  private static final Pattern FORMAT = Pattern.compile(PREFIX + "[0-9a-f]{66,1000}");

  private ClientAccessToken() {}

  /** Generates a token for the endpoint with this path and for those below it. */
  public static String generate(SecureRandom random, String resource) {
    byte[] secret = new byte[SECRET_LENGTH / 2];
    random.nextBytes(secret);
    return PREFIX + HexFormat.of().formatHex(secret) + hex(resource);
  }

  public static boolean isToken(String credential) {
    return credential.startsWith(PREFIX) && FORMAT.matcher(credential).matches();
  }

  /** Returns whether the token was issued for the endpoint with this path. */
  public static boolean covers(String token, String path) {
    return hex(path + "/").startsWith(token.substring(PREFIX.length() + SECRET_LENGTH) + hex("/"));
  }

  private static String hex(String text) {
    return HexFormat.of().formatHex(text.getBytes(UTF_8));
  }
}

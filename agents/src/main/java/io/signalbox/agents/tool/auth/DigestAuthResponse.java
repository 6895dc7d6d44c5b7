package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.support.CallException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** A client's response to a digest challenge (RFC 7616, section 3.4). */
record DigestAuthResponse(
    AuthChallenge challenge, String username, String password, String cnonce) {
  private static final String NONCE_COUNT = "00000001";

  /**
   * Returns the JDK name of the challenge's hash algorithm, if it is supported. The default is MD5.
   */
  static Optional<String> algorithm(AuthChallenge challenge) {
    return switch (algorithmName(challenge).replaceFirst("-SESS$", "")) {
      case "MD5" -> Optional.of("MD5");
      case "SHA-256" -> Optional.of("SHA-256");
      case "SHA-512-256" -> Optional.of("SHA-512/256");
      default -> Optional.empty();
    };
  }

  static boolean supports(AuthChallenge challenge) {
    return challenge.scheme().equalsIgnoreCase("Digest") && algorithm(challenge).isPresent();
  }

  private static String algorithmName(AuthChallenge challenge) {
    return challenge.parameter("algorithm").orElse("MD5").toUpperCase(Locale.ROOT);
  }

  String header(OutboundRequest request) throws CallException {
    var realm = challenge.parameter("realm").orElse("");
    var nonce = challenge.parameter("nonce").orElse("");
    var uri = request.uri().getRawPath().isEmpty() ? "/" : request.uri().getRawPath();
    if (request.uri().getRawQuery() != null) {
      uri += "?" + request.uri().getRawQuery();
    }
    var qop = qop();
    var ha1 = hash(username + ":" + realm + ":" + password);
    if (algorithmName(challenge).endsWith("-SESS")) {
      ha1 = hash(ha1 + ":" + nonce + ":" + cnonce);
    }
    var ha2 =
        hash(
            request.method() + ":" + uri + (qop.equals("auth-int") ? ":" + bodyHash(request) : ""));
    var response =
        qop.isEmpty()
            ? hash(ha1 + ":" + nonce + ":" + ha2)
            : hash(String.join(":", ha1, nonce, NONCE_COUNT, cnonce, qop, ha2));
    boolean hashUsername =
        challenge.parameter("userhash").filter("true"::equalsIgnoreCase).isPresent();
    var header = new StringBuilder("Digest ");
    header.append(pair("username", hashUsername ? hash(username + ":" + realm) : username));
    header.append(", ").append(pair("realm", realm));
    header.append(", ").append(pair("nonce", nonce));
    header.append(", ").append(pair("uri", uri));
    challenge.parameter("algorithm").ifPresent(it -> header.append(", algorithm=").append(it));
    header.append(", ").append(pair("response", response));
    if (!qop.isEmpty()) {
      header.append(", qop=").append(qop).append(", nc=").append(NONCE_COUNT);
      header.append(", ").append(pair("cnonce", cnonce));
    }
    challenge.parameter("opaque").ifPresent(it -> header.append(", ").append(pair("opaque", it)));
    if (hashUsername) {
      header.append(", userhash=true");
    }
    return header.toString();
  }

  /** Prefers {@code auth} to {@code auth-int} if the server offers both. */
  private String qop() throws CallException {
    var offered =
        Arrays.stream(challenge.parameter("qop").orElse("").split(",", -1))
            .map(it -> it.strip().toLowerCase(Locale.ROOT))
            .filter(it -> !it.isEmpty())
            .toList();
    if (offered.isEmpty()) {
      return "";
    }
    if (offered.contains("auth")) {
      return "auth";
    }
    if (offered.contains("auth-int")) {
      return "auth-int";
    }
    String detail =
        "The server's digest challenge requires qop "
            + offered
            + ", but only auth and auth-int are supported.";
    throw CallException.failed("authentication", 401, detail);
  }

  private String bodyHash(OutboundRequest request) {
    return hash(request.body().orElse(ByteString.emptyByteString()).toArray());
  }

  private String hash(String text) {
    return hash(text.getBytes(StandardCharsets.UTF_8));
  }

  private String hash(byte[] bytes) {
    try {
      var digest = MessageDigest.getInstance(algorithm(challenge).orElse("MD5"));
      return HexFormat.of().formatHex(digest.digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String pair(String name, String value) {
    return name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  @Override
  public String toString() {
    return "DigestResponse[" + challenge.scheme() + "]";
  }
}

package io.signalbox.agents.notify;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Sha256;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/** Signs webhooks with a symmetric key according to the Standard Webhooks specification. */
final class StandardWebhookSigner {
  private static final String PREFIX = "whsec_";

  private StandardWebhookSigner() {}

  /** Returns the signature headers for the body. */
  static Map<String, String> sign(String secret, String id, Instant at, byte[] body)
      throws CallException {
    String timestamp = Long.toString(at.getEpochSecond());
    var signed = new ByteArrayOutputStream();
    signed.writeBytes((id + "." + timestamp + ".").getBytes(StandardCharsets.UTF_8));
    signed.writeBytes(body);
    return Map.of(
        "webhook-id",
        id,
        "webhook-timestamp",
        timestamp,
        "webhook-signature",
        "v1," + Base64.getEncoder().encodeToString(Sha256.hmac(key(secret), signed.toByteArray())));
  }

  private static byte[] key(String secret) throws CallException {
    try {
      return secret.startsWith(PREFIX)
          ? Base64.getDecoder().decode(secret.substring(PREFIX.length()))
          : secret.getBytes(StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw CallException.failed(
              "configuration", 424, "The webhook's secret begins with whsec_ but is not Base64.")
          .withCode(ErrorCode.SECRET_INVALID);
    }
  }
}

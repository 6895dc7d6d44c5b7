package io.signalbox.http.hooks;

import io.signalbox.protocol.Json;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Verifies a signature without a gateway. The last release's journeys call this class too. */
public final class WebhookSignatures {
  private WebhookSignatures() {}

  public static boolean verifyGitHub(String secret, byte[] body, String signature) {
    var delivery =
        new DeliveryTemplate.Delivery(
            _ -> Optional.of(signature), ByteString.fromArray(body), Json.object()::at);
    return WebhookSettings.Kind.GITHUB
        .preset()
        .findProblem(secret, delivery, Instant.EPOCH)
        .isEmpty();
  }
}

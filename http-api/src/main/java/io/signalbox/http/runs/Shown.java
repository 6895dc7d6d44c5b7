package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Endpoint.Handler;
import io.signalbox.protocol.Aside;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.blob.Checking;
import io.signalbox.protocol.blob.Claim;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces blob references in responses with their values, up to a byte limit per response in which
 * every occurrence counts. Values beyond the limit, and values that cannot be loaded, become links.
 * Large responses are built one at a time, with tenants taking turns.
 */
public record Shown(Blobs blobs, long most, Aside aside) {
  private static final Logger LOG = LoggerFactory.getLogger(Shown.class);

  /** Responses with up to this many bytes of values are built immediately. */
  private static final long SMALL = 1 << 20;

  private static final Duration LONGEST = Duration.ofSeconds(20);

  /** Wraps a handler so that its responses contain values instead of blob references. */
  public Handler around(Handler handler) {
    return call ->
        handler
            .handle(call)
            .thenCompose(
                answer ->
                    answer instanceof Answer.Document document && call.principal().isPresent()
                        ? this.<Answer>of(call.tenant(), document)
                        : CompletableFuture.completedStage((Answer) answer));
  }

  /** Returns a copy in which blob references are replaced with values or links. */
  public <T> CompletionStage<T> of(String tenant, T value) {
    Set<Claim> wanted = new HashSet<>();
    long[] bytes = {0};
    Checking.out(
        value,
        claim -> {
          if (bytes[0] + claim.bytes() <= most) {
            bytes[0] += claim.bytes();
            wanted.add(claim);
          }
          return claim.node();
        });
    if (bytes[0] <= SMALL) {
      return wanted.isEmpty() && Checking.claims(value).isEmpty()
          ? CompletableFuture.completedStage(value)
          : fetch(tenant, wanted).thenApply(values -> filled(value, values));
    }
    // Dependent stages write the response on that executor before it starts the next one.
    return CompletableFuture.supplyAsync(
        () -> filled(value, fetch(tenant, wanted).join()), work -> aside.execute(tenant, work));
  }

  private CompletableFuture<Map<Claim, JsonNode>> fetch(String tenant, Set<Claim> wanted) {
    return blobs
        .fetch(tenant, wanted)
        .toCompletableFuture()
        .orTimeout(LONGEST.toSeconds(), TimeUnit.SECONDS)
        .exceptionally(
            failure -> {
              LOG.warn(
                  "Large values could not be loaded and are returned as links: {}",
                  failure.toString());
              return Map.of();
            });
  }

  private <T> T filled(T value, Map<Claim, JsonNode> values) {
    long[] left = {most};
    return Checking.out(
        value,
        claim -> {
          JsonNode whole = values.get(claim);
          if (whole == null || claim.bytes() > left[0]) {
            return link(claim);
          }
          left[0] -= claim.bytes();
          return whole;
        });
  }

  private static JsonNode link(Claim claim) {
    return Json.object().put("$large", "/v1/blobs/" + claim.digest()).put("bytes", claim.bytes());
  }
}

package io.signalbox.agents.tool.http;

import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends the HTTP requests of one call. They share one deadline, and none starts after the lease has
 * expired.
 */
public final class HttpCallScope {
  private final OutboundHttpTransport transport;
  private final InstantSource clock;
  private final Instant deadline;
  private final Instant leaseUntil;
  private final int maxRedirects;
  private final long maxBytes;
  private final OutcomeClassifier classifier;
  private final Optional<SecretMasker> secrets;

  /**
   * Creates the scope of a call.
   *
   * @param classifier the classifier for the call's writes
   */
  HttpCallScope(
      OutboundHttpTransport transport,
      InstantSource clock,
      Instant deadline,
      Instant leaseUntil,
      int maxRedirects,
      long maxBytes,
      OutcomeClassifier classifier) {
    this(
        transport,
        clock,
        deadline,
        leaseUntil,
        maxRedirects,
        maxBytes,
        classifier,
        Optional.empty());
  }

  private HttpCallScope(
      OutboundHttpTransport transport,
      InstantSource clock,
      Instant deadline,
      Instant leaseUntil,
      int maxRedirects,
      long maxBytes,
      OutcomeClassifier classifier,
      Optional<SecretMasker> secrets) {
    this.secrets = secrets;
    this.transport = transport;
    this.clock = clock;
    this.deadline = deadline;
    this.leaseUntil = leaseUntil;
    this.maxRedirects = maxRedirects;
    this.maxBytes = maxBytes;
    this.classifier = classifier;
  }

  /** Returns a copy that limits responses to the given number of bytes. */
  public HttpCallScope withMaxBytes(long bytes) {
    return new HttpCallScope(
        transport, clock, deadline, leaseUntil, maxRedirects, bytes, classifier, secrets);
  }

  /**
   * Returns a copy whose requests, including redirects and token requests, go only to the origins
   * of the call's secrets.
   */
  public HttpCallScope boundBy(SecretMasker masker) {
    return new HttpCallScope(
        transport,
        clock,
        deadline,
        leaseUntil,
        maxRedirects,
        maxBytes,
        classifier,
        Optional.of(masker));
  }

  /** Sends the request and waits for the complete response, whatever its status. */
  public OutboundResponse send(OutboundRequest request) throws CallException {
    var now = clock.instant();
    if (!now.isBefore(leaseUntil)) {
      throw CallException.leaseExpired();
    }
    if (!now.isBefore(deadline)) {
      throw CallException.failed("timeout", 408, "The call timed out before the request was sent.");
    }
    if (secrets.isPresent()) {
      secrets.get().requireOrigin(request.uri());
    }
    return transport.send(request, Duration.between(now, deadline), maxBytes);
  }

  /**
   * Acquires a lock that other calls on this node hold during their requests, waiting at most until
   * the deadline.
   */
  public void lock(ReentrantLock lock) throws CallException {
    try {
      var remaining = Duration.between(clock.instant(), deadline);
      if (!lock.tryLock(Math.max(0, remaining.toMillis()), TimeUnit.MILLISECONDS)) {
        throw CallException.failed(
            "timeout", 408, "The call timed out before the request was sent.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw CallException.failed(
          "communication", 503, "The call was interrupted because the gateway is stopping.");
    }
  }

  /**
   * Acquires a permit that is shared with other calls on this node, waiting at most until the
   * deadline.
   */
  public void acquire(Semaphore permits) throws CallException {
    try {
      var remaining = Duration.between(clock.instant(), deadline);
      if (!permits.tryAcquire(Math.max(0, remaining.toMillis()), TimeUnit.MILLISECONDS)) {
        throw CallException.failed(
            "timeout", 408, "The call timed out before the request was sent.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw CallException.failed(
          "communication", 503, "The call was interrupted because the gateway is stopping.");
    }
  }

  /** Waits for another node's work, and fails if the deadline would pass. */
  public void pause(Duration time) throws CallException {
    if (clock.instant().plus(time).isAfter(deadline)) {
      throw CallException.failed("timeout", 408, "The call timed out before the request was sent.");
    }
    try {
      Blocking.pause(time);
    } catch (CancellationException _) {
      throw CallException.failed(
          "communication", 503, "The call was interrupted because the gateway is stopping.");
    }
  }

  /** Returns the classifier for a request, depending on whether it writes. */
  OutcomeClassifier classifier(boolean writes) {
    return writes ? classifier : OutcomeClassifier.READ;
  }

  /** Returns how many redirects are followed before they are treated as a loop. */
  int maxRedirects() {
    return maxRedirects;
  }

  public Instant now() {
    return clock.instant();
  }
}

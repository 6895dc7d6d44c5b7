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
 *
 * @param writes the classifier for the call's writes
 * @param maxRedirects how many redirects are followed before they are treated as a loop
 * @param secrets the secrets to whose origins the requests are limited
 * @param certificate the client certificate that requests to an issuer present
 */
public record HttpCallScope(
    OutboundHttpTransport transport,
    InstantSource clock,
    Instant deadline,
    Instant leaseUntil,
    int maxRedirects,
    long maxBytes,
    OutcomeClassifier writes,
    Optional<SecretMasker> secrets,
    Optional<ClientCertificate> certificate) {
  /** Returns a copy that limits responses to the given number of bytes. */
  public HttpCallScope withMaxBytes(long bytes) {
    return new HttpCallScope(
        transport, clock, deadline, leaseUntil, maxRedirects, bytes, writes, secrets, certificate);
  }

  /**
   * Returns a copy whose requests, including redirects and token requests, go only to the origins
   * of the call's secrets.
   */
  public HttpCallScope boundBy(SecretMasker masker) {
    return with(Optional.of(masker), certificate);
  }

  /** Returns a copy for the token requests of an upstream that may have a client certificate. */
  public HttpCallScope offering(Optional<ClientCertificate> client) {
    return with(secrets, client);
  }

  private HttpCallScope with(Optional<SecretMasker> masker, Optional<ClientCertificate> client) {
    return new HttpCallScope(
        transport, clock, deadline, leaseUntil, maxRedirects, maxBytes, writes, masker, client);
  }

  /** Sends the request with its credentials, and again with new ones after status 401. */
  public OutboundResponse send(OutboundRequest request, RequestAuthorization authorization)
      throws CallException {
    var authorized = authorization.apply(this, request);
    return RedirectFollower.sendAuthenticated(this, authorized, true, authorization).response();
  }

  /** Sends the request and waits for the complete response, whatever its status. */
  public OutboundResponse send(OutboundRequest request) throws CallException {
    var now = clock.instant();
    if (!now.isBefore(leaseUntil)) {
      throw CallException.leaseExpired();
    }
    if (!now.isBefore(deadline)) {
      throw timedOut();
    }
    if (secrets.isPresent()) {
      secrets.get().requireOrigin(request.uri());
    }
    var sent = certificate.map(it -> it.offer(request)).orElse(request);
    return transport.send(
        sent, Duration.between(now, deadline), Duration.between(now, leaseUntil), maxBytes);
  }

  /**
   * Acquires a lock that other calls on this node hold during their requests, waiting at most until
   * the deadline.
   */
  public void lock(ReentrantLock lock) throws CallException {
    await(lock::tryLock);
  }

  /**
   * Acquires a permit that is shared with other calls on this node, waiting at most until the
   * deadline.
   */
  public void acquire(Semaphore permits) throws CallException {
    await(permits::tryAcquire);
  }

  /** Waits for another node's work, and fails if the deadline would pass. */
  public void pause(Duration time) throws CallException {
    if (clock.instant().plus(time).isAfter(deadline)) {
      throw timedOut();
    }
    try {
      Blocking.pause(time);
    } catch (CancellationException _) {
      throw interrupted();
    }
  }

  public Instant now() {
    return clock.instant();
  }

  private interface TimedWait {
    boolean succeedsWithin(long time, TimeUnit unit) throws InterruptedException;
  }

  private void await(TimedWait wait) throws CallException {
    try {
      var remaining = Duration.between(clock.instant(), deadline);
      if (!wait.succeedsWithin(Math.max(0, remaining.toMillis()), TimeUnit.MILLISECONDS)) {
        throw timedOut();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw interrupted();
    }
  }

  private static CallException timedOut() {
    return CallException.failed("timeout", 408, "The call timed out before the request was sent.");
  }

  private static CallException interrupted() {
    return CallException.failed(
        "communication", 503, "The call was interrupted because the gateway is stopping.");
  }
}

package io.signalbox.agents.hands.web;

import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Collects a response body up to a size limit and cancels the transfer beyond it. It returns the
 * bytes received and the reason why any are missing.
 */
final class BoundedBody implements BodySubscriber<BoundedBody.Got> {
  private final CompletableFuture<Got> whole = new CompletableFuture<>();
  private final ByteStringBuilder collected = new ByteStringBuilder();
  private final long limit;
  private Flow.@Nullable Subscription source;

  /** The bytes received. They are the complete body unless there is a truncation. */
  record Got(ByteString bytes, Optional<Fault> fault) {}

  /** The reason why the rest of the body is missing. */
  record Fault(String kind, String why) {}

  BoundedBody(long limit) {
    this.limit = limit;
  }

  @Override
  public CompletionStage<Got> getBody() {
    return whole;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    source = subscription;
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    for (var buffer : buffers) {
      if (collected.length() + (long) buffer.remaining() > limit) {
        part("runtime", "with more than %d bytes".formatted(limit));
        hangUp();
        return;
      }
      collected.append(ByteString.fromByteBuffer(buffer));
    }
  }

  @Override
  public void onError(Throwable failure) {
    part("communication", "and broke off: " + failure.getMessage());
  }

  @Override
  public void onComplete() {
    whole.complete(new Got(collected.result(), Optional.empty()));
  }

  private void part(String kind, String why) {
    whole.complete(new Got(collected.result(), Optional.of(new Fault(kind, why))));
  }

  private void hangUp() {
    if (source != null) {
      source.cancel();
    }
  }
}

package io.signalbox.agents.tool.http;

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
final class BoundedBodySubscriber implements BodySubscriber<BoundedBodySubscriber.Received> {
  private final CompletableFuture<Received> result = new CompletableFuture<>();
  private final ByteStringBuilder collected = new ByteStringBuilder();
  private final long limit;
  private Flow.@Nullable Subscription upstream;

  /** The bytes received. They are the complete body unless there is a truncation. */
  record Received(ByteString bytes, Optional<Truncation> truncation) {}

  /** The reason why the rest of the body is missing. */
  record Truncation(String kind, String reason) {}

  BoundedBodySubscriber(long limit) {
    this.limit = limit;
  }

  @Override
  public CompletionStage<Received> getBody() {
    return result;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    upstream = subscription;
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    for (var buffer : buffers) {
      if (collected.length() + (long) buffer.remaining() > limit) {
        completePartially("runtime", "with more than %d bytes".formatted(limit));
        cancel();
        return;
      }
      collected.append(ByteString.fromByteBuffer(buffer));
    }
  }

  @Override
  public void onError(Throwable failure) {
    completePartially("communication", "but its body was interrupted: " + failure.getMessage());
  }

  @Override
  public void onComplete() {
    result.complete(new Received(collected.result(), Optional.empty()));
  }

  private void completePartially(String kind, String reason) {
    result.complete(new Received(collected.result(), Optional.of(new Truncation(kind, reason))));
  }

  private void cancel() {
    if (upstream != null) {
      upstream.cancel();
    }
  }
}

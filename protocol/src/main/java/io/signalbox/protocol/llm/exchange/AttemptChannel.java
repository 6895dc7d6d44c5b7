package io.signalbox.protocol.llm.exchange;

import io.signalbox.protocol.llm.wire.ClientRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;

/**
 * The channel of one attempt at a call. A run may repeat a call whose first attempt is still
 * waiting for the model. Only the attempt that sends first then reaches the client, so that two
 * responses are never mixed.
 *
 * @param sender the attempt that has sent events, which all attempts at the exchange share
 */
record AttemptChannel(ExchangeChannel client, int attempt, AtomicInteger sender)
    implements ExchangeChannel {
  static final int NO_SENDER = -1;

  /** Returns whether another attempt has sent events. */
  boolean isExcluded() {
    int current = sender.get();
    return current != NO_SENDER && current != attempt;
  }

  @Override
  public Optional<ClientRequest> attach() {
    return client.attach();
  }

  @Override
  public void send(Map<String, String> headers, byte[] events) {
    if (sender.get() == attempt || sender.compareAndSet(NO_SENDER, attempt)) {
      client.send(headers, events);
    }
  }

  @Override
  public void finish(ExchangeResult result) {
    if (!isExcluded()) {
      client.finish(result);
    }
  }

  @Override
  public CompletionStage<Done> cancelled() {
    return client.cancelled();
  }
}

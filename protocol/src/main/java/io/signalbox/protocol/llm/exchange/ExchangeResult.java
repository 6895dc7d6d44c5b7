package io.signalbox.protocol.llm.exchange;

import io.signalbox.protocol.llm.wire.ProviderFailure;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * What an executor hands to the waiting exchange before it reports the outcome to the run.
 *
 * @param responseId the id under which the outcome refers to this response; empty for a failure
 * @param remainder the bytes that the client has yet to get
 * @param failure the provider's error, if one ended the call
 */
public record ExchangeResult(
    String responseId,
    Map<String, String> headers,
    ByteString remainder,
    Optional<ProviderFailure> failure) {
  public ExchangeResult {
    headers = Map.copyOf(headers);
  }
}

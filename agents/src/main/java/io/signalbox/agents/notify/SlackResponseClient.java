package io.signalbox.agents.notify;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.notify.SlackResponder;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Posts to Slack's response URLs under the egress rules. Such a URL is a credential, so it is never
 * logged.
 */
public record SlackResponseClient(Supplier<OutboundHttpTransport> transports, Duration timeout)
    implements SlackResponder {
  private static final Logger LOG = LoggerFactory.getLogger(SlackResponseClient.class);

  /** Slack accepts five responses at one URL. */
  private static final int ATTEMPTS = 4;

  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  @Override
  public void respond(URI responseUrl, String text) {
    // Without replace_original, Slack would put the text in place of the request for everybody.
    ObjectNode body =
        Json.object()
            .put("response_type", "ephemeral")
            .put("replace_original", false)
            .put("text", SlackApprovalMessage.escape(text));
    var headers = Map.of("Content-Type", List.of("application/json; charset=utf-8"));
    var content = Optional.of(ByteString.fromString(body.toString()));
    var request = new OutboundRequest("POST", responseUrl, headers, content, true);
    try (OutboundHttpTransport transport = transports.get()) {
      for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
        HttpCallScope http = transport.scope(timeout);
        OutboundResponse response = http.send(request);
        if (response.isSuccess()) {
          return;
        }
        Duration pause =
            RetryAfterHeader.of(response, http.now()).orElse(Duration.ofSeconds(attempt));
        boolean isTemporary = response.status() == 429 || response.status() >= 500;
        if (!isTemporary || attempt == ATTEMPTS || pause.compareTo(MAX_PAUSE) > 0) {
          LOG.warn(
              "A person in Slack was not told the outcome of an action, because Slack answered {}.",
              response.status());
          return;
        }
        Blocking.pause(pause);
      }
    } catch (CallException _) {
      LOG.warn(
          "A person in Slack was not told the outcome of an action, because {} is unreachable or the egress rules deny it.",
          responseUrl.getHost());
    }
  }
}

package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.transport.ProviderExchange;
import io.signalbox.agents.model.provider.transport.ProviderTimeoutException;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.codec.OutputLimits;
import io.signalbox.formats.codec.ReasoningRejections;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a model answer one request. If the provider refuses the API that was chosen, another of its
 * APIs is tried once, and is the first choice of the next requests. An instance serves one call on
 * one thread.
 */
final class ProviderInvocation {
  private static final Logger LOG = LoggerFactory.getLogger(ProviderInvocation.class);

  private static final Set<Integer> MALFORMED = Set.of(400, 422);

  /** A stream may need a verified account, a permission or an endpoint of its own. */
  private static final Set<Integer> STREAM_REFUSALS = Set.of(400, 403, 404, 405, 422, 501);

  private final ProviderConnection connection;
  private final ProviderRequester requester;
  private final RefusalCache.Refusals refusals;
  private Optional<ResponseReader> reader = Optional.empty();
  private Optional<RawJson> sent = Optional.empty();

  private record Accepted(ProviderOperation operation, ProviderExchange exchange) {}

  ProviderInvocation(
      ProviderConnection connection, ProviderRequester requester, RefusalCache.Refusals refusals) {
    this.refusals = refusals;
    this.connection = connection;
    this.requester = requester;
  }

  /**
   * Returns whether to stream a response that is needed only as a whole. Anthropic expects that for
   * long answers, and its pings show that it is still working.
   */
  static boolean needsStream(ModelApi api, Optional<Integer> maxOutputTokens) {
    return api == ModelApi.ANTHROPIC && maxOutputTokens.filter(it -> it <= 16_384).isEmpty();
  }

  /** Returns the complete response. Every failure becomes the declared exception. */
  ReceivedResponse execute(ProviderOperation operation) throws ProviderCallException {
    if (!operation.streams() && connection.timer().watchWholeResponse()) {
      try {
        return send(ProviderOperation.generate(operation.api(), operation.model(), true));
      } catch (ProviderCallException e) {
        // An error within a response may follow paid work, so only a refusal is sent again.
        if (reader.isPresent() || !e.isRejection(STREAM_REFUSALS)) {
          throw e;
        }
      }
    }
    return send(operation);
  }

  private ReceivedResponse send(ProviderOperation operation) throws ProviderCallException {
    long startedAt = System.nanoTime();
    try {
      Accepted accepted = openInKnownApi(forLlamaCpp(operation).orElse(operation));
      Optional<ProviderOperation> replacement = forLlamaCpp(accepted.operation());
      if (replacement.isPresent()) { // This response is the first to show what the server is.
        accepted.exchange().close();
        accepted = open(replacement.get());
      }
      try (ProviderExchange exchange = accepted.exchange()) {
        reader = Optional.of(new ResponseReader(connection, requester, accepted.operation()));
        ReceivedResponse it = reader.get().read(exchange);
        ModelReply reply = it.reply().withUsage(withDetails(it.reply().usage(), it.body()));
        return new ReceivedResponse(it.api(), it.body(), reply, it.bytes());
      }
    } catch (ProviderCallException e) {
      // An error within a response may follow paid work, so only the next attempt is adjusted.
      if (reader.isPresent() && ReasoningRejections.isUnreadable(e.errorText())) {
        new RequestAdjuster(reader.get().calledApi(), requester, refusals)
            .markUnreadable(sent.orElseThrow());
      }
      throw e;
    } catch (IOException | RuntimeException e) {
      throw connection.explain(e, () -> unfinishedUsage(operation, e, startedAt));
    }
  }

  private TokenUsage unfinishedUsage(ProviderOperation operation, Exception cause, long startedAt) {
    Optional<TokenUsage> partial = reader.flatMap(ResponseReader::partialUsage);
    TokenUsage usage =
        partial.orElseGet(() -> TokenUsage.NONE.assumingInput(requester.inputTokens(), 0));
    boolean isAbandoned =
        cause instanceof CancellationException || cause instanceof ProviderTimeoutException;
    if (isAbandoned && partial.isEmpty() && !operation.streams()) {
      Duration waited = Duration.ofNanos(System.nanoTime() - startedAt);
      usage =
          usage.assumingOutput(
              UsageEstimator.ofAbandonedOutput(waited, requester.maxOutputTokens()));
    }
    return withDetails(usage, reader.flatMap(ResponseReader::partialBody).orElseGet(Json::object));
  }

  private TokenUsage withDetails(TokenUsage usage, JsonNode response) {
    return sent.map(it -> QuantityReader.read(usage, it, response)).orElse(usage);
  }

  /** A request that the remembered API cannot take starts again with the first choice. */
  private Accepted openInKnownApi(ProviderOperation operation)
      throws IOException, ProviderCallException {
    Optional<ModelApi> known = refusals.api().filter(it -> it != operation.api());
    if (known.isPresent()) {
      try {
        return open(new ProviderOperation(known.get(), operation.model(), operation.kind()));
      } catch (RefusalException _) {
        refusals.removeApi();
      } catch (ProviderCallException e) {
        if (!e.isRejection(MALFORMED) && !ApiFallbacks.lacksEndpoint(e)) {
          throw e;
        }
        refusals.removeApi();
      }
    }
    return openWithFallback(operation);
  }

  private Accepted openWithFallback(ProviderOperation operation)
      throws IOException, ProviderCallException {
    long startedAt = System.nanoTime();
    try {
      return open(operation);
    } catch (NoHttpResponseException closed) {
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startedAt);
      ProviderOperation next =
          ApiFallbacks.afterSilentClose(operation, connection.provider().config(), elapsed)
              .orElseThrow(() -> closed);
      LOG.warn(
          "{} closed the connection at /responses without an answer, so the request is sent as a chat completion. If it lacks that API, set its `apis` to [chat].",
          connection.provider().name());
      connection.markDropped(elapsed);
      return open(next);
    } catch (ProviderCallException refused) {
      ProviderOperation next = fallback(operation, refused).orElseThrow(() -> refused);
      try {
        Accepted accepted = open(next);
        if (next.api() != operation.api() && ApiFallbacks.concernsModel(refused)) {
          refusals.putApi(next.api());
        }
        return accepted;
      } catch (RefusalException untranslatable) {
        // An error with a code, such as that of an unknown model, is the more likely cause.
        if (refused.providerCode().isPresent()) {
          throw refused;
        }
        String detail =
            "%s. The request cannot be translated to its %s API: %s"
                .formatted(
                    refused.failure().detail(), next.api().id(), untranslatable.getMessage());
        throw new ProviderCallException(new ModelAnswer.Failed(400, detail));
      } catch (ProviderCallException second) {
        // If neither endpoint knows the model, the first error is in the API that was asked for.
        throw ApiFallbacks.lacksEndpoint(second) && refused.providerCode().isPresent()
            ? refused
            : second;
      }
    }
  }

  /** If a server rejects only the form of the request, which costs nothing, it is adjusted. */
  private Accepted open(ProviderOperation operation) throws IOException, ProviderCallException {
    RequestAdjuster adjuster = new RequestAdjuster(operation.api(), requester, refusals);
    RawJson body = adjuster.prepare(requester.body(operation));
    while (true) {
      try {
        sent = Optional.of(body);
        ProviderExchange exchange = connection.open(operation, body, requester.headers(operation));
        adjuster.markAccepted();
        return new Accepted(operation, exchange);
      } catch (ProviderCallException e) {
        if (!isAdjustable(operation, e) || fallback(operation, e).isPresent()) {
          throw e;
        }
        body = adjuster.afterRejection(body, e);
      }
    }
  }

  /** Bedrock answers 403 to cache points for a model that has no cache. */
  private static boolean isAdjustable(ProviderOperation operation, ProviderCallException error) {
    return error.isRejection(MALFORMED)
        || ApiFallbacks.refusesReasoning(error)
        || (operation.api() == ModelApi.BEDROCK && error.isRejection(Set.of(403)));
  }

  private Optional<ProviderOperation> fallback(
      ProviderOperation refused, ProviderCallException error) {
    return ApiFallbacks.after(refused, error, connection.provider().config().apis(refused.model()))
        .or(() -> forLlamaCpp(refused));
  }

  private Optional<ProviderOperation> forLlamaCpp(ProviderOperation operation) {
    return ApiFallbacks.forLlamaCpp(operation, connection.provider());
  }

  /**
   * Changes one request after each refusal of its form, and beforehand for the refusals that are
   * remembered. An instance serves one operation on one thread.
   */
  private static final class RequestAdjuster {
    private static final int MAX_ADJUSTMENTS = 5;

    private final ModelApi api;
    private final ProviderRequester requester;
    private final RefusalCache.Refusals known;
    private final List<ObjectNode> rejected = new ArrayList<>();
    private final List<ProviderCallException> errors = new ArrayList<>();
    private final List<RefusalCache.Adjustment> learned = new ArrayList<>();
    private final Set<String> unreadable = new HashSet<>();

    RequestAdjuster(ModelApi api, ProviderRequester requester, RefusalCache.Refusals known) {
      this.api = api;
      this.requester = requester;
      this.known = known;
    }

    /**
     * Returns the body without what the model has refused before. It is parsed only in that case.
     */
    RawJson prepare(RawJson written) {
      RawJson body = written;
      if (known.hasReasoning()) {
        body = withoutReasoning(body.tree(), known::hasReasoning).map(RawJson::of).orElse(body);
      }
      for (RefusalCache.Adjustment it : known.adjustments()) {
        if (it.appliesTo(api, body)) {
          body = adjust(body.tree(), it.errorText()).map(RawJson::of).orElse(body);
        }
      }
      return body;
    }

    /** Returns the next variant of a rejected body, or throws the error if there is none. */
    RawJson afterRejection(RawJson body, ProviderCallException error) throws ProviderCallException {
      if (errors.size() == MAX_ADJUSTMENTS) {
        throw error;
      }
      ObjectNode tree = body.tree();
      rejected.add(tree);
      errors.add(error);
      // The error does not say which reasoning is at fault, so all of it goes.
      if (ApiFallbacks.refusesReasoning(error)) {
        Optional<ObjectNode> remaining = withoutReasoning(tree, _ -> true);
        if (remaining.isPresent()) {
          return RawJson.of(remaining.get());
        }
      }
      ObjectNode adjusted = adjust(tree, error.errorText()).orElseThrow(() -> error);
      if (rejected.contains(adjusted)) {
        throw errors.get(rejected.indexOf(adjusted)); // The adjustment since then was a mistake.
      }
      learned.add(RefusalCache.Adjustment.of(api, error.errorText(), tree, adjusted));
      return RawJson.of(adjusted);
    }

    void markUnreadable(RawJson body) {
      withoutReasoning(body.tree(), _ -> true).ifPresent(_ -> known.addReasoning(unreadable));
    }

    /** Remembers the changes, now that the provider has accepted the request. */
    void markAccepted() {
      known.addAdjustments(learned);
      known.addReasoning(unreadable);
    }

    private Optional<ObjectNode> adjust(ObjectNode body, String errorText) {
      return OutputLimits.afterRejection(api, body, errorText, requester.losses())
          .or(() -> requester.adjust(api, body, errorText));
    }

    private Optional<ObjectNode> withoutReasoning(ObjectNode body, Predicate<String> isRefused) {
      Predicate<String> selectAndNote =
          digest -> {
            boolean isSelected = isRefused.test(digest);
            if (isSelected) {
              unreadable.add(digest);
            }
            return isSelected;
          };
      return ReasoningRejections.remove(api, body, selectAndNote, requester.losses());
    }
  }
}

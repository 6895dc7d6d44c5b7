package io.signalbox.protocol.memory;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/** An embedding model. Calls block and may throw {@link RefusalException}. */
public interface TextEmbeddingModel {
  /** Returns the model's name. Vectors from models with different names are not comparable. */
  String model();

  /** Returns one vector for each text. */
  List<float[]> of(List<String> texts);

  /** Like {@link #of(List)}, and reports each request that a remote server answered. */
  default List<float[]> of(List<String> texts, Consumer<RemoteCall> calls) {
    return of(texts);
  }

  /** Embeds texts that belong to a scope, so that the rules of its tenant can apply. */
  default List<float[]> of(MemoryScope scope, List<String> texts, Consumer<RemoteCall> calls) {
    return of(texts, calls);
  }

  /** Returns the model as a replay uses it, whose spending sends no budget warning. */
  default TextEmbeddingModel forReplay() {
    return this;
  }

  /** Returns whether the texts leave the gateway. */
  default boolean isRemote() {
    return false;
  }

  /**
   * Returns {@code provider/model}. A remote server speaks OpenAI's API, so that is the default
   * provider.
   */
  static String qualify(String model) {
    return model.contains("/") ? model : "openai/" + model;
  }

  /** One request to an embedding server, with the HTTP status and the tokens that it reported. */
  record RemoteCall(
      int status, long inputTokens, Instant startedAt, Duration latency, Owner payer) {
    /** Pays for the texts that have no owner, and for all while teams are not separated. */
    public static final Owner SYSTEM = Owner.of("system:memory");

    /** Creates a call that the gateway itself pays for. */
    public RemoteCall(int status, long inputTokens, Instant startedAt, Duration latency) {
      this(status, inputTokens, startedAt, latency, SYSTEM);
    }

    /** Returns the same call with another payer. */
    public RemoteCall paidBy(Owner owner) {
      return new RemoteCall(status, inputTokens, startedAt, latency, owner);
    }
  }
}

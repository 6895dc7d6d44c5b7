package io.signalbox.protocol.quota;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Owner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The maximum that a call will consume, and the scopes that are charged for it.
 *
 * @param key the call's key; it is the same for every attempt, so that the call is counted once
 * @param path the call's position in the tenant's budget tree, as values by dimension
 * @param most the maximum amounts that the call can consume, which are reserved before it is made
 * @param above the paths of the ancestor runs, which are also charged because a run pays for the
 *     runs that it starts
 * @param needed the amounts that must be left for the reservation to be granted, if they exceed
 *     {@code most}
 * @param unpricedModel the called model, if it has no price
 * @param replay whether a replay makes the call
 * @param estimate the amounts that count instead of {@code most} if the call is lost
 */
public record Bill(
    String tenant,
    String key,
    Map<String, String> path,
    QuotaAmounts most,
    Optional<List<Map<String, String>>> above,
    Optional<QuotaAmounts> needed,
    Optional<String> unpricedModel,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean replay,
    Optional<QuotaAmounts> estimate)
    implements Sent {
  @JsonCreator
  public Bill {
    path = Map.copyOf(path);
    above = above.map(it -> it.stream().map(Map::copyOf).toList());
  }

  /** Creates a bill that is charged to one path only. */
  public Bill(String tenant, String key, Map<String, String> path, QuotaAmounts most) {
    this(
        tenant,
        key,
        path,
        most,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  /** Returns a copy that is granted only if this many times its tokens and cost are left. */
  public Bill withHeadroom(int factor) {
    long tokens = factor * most.tokens();
    long costMicros = factor * most.costMicros();
    var headroom =
        new QuotaAmounts(most.calls(), tokens, costMicros, most.millis(), most.rateTokens());
    return new Bill(
        tenant, key, path, most, above, Optional.of(headroom), unpricedModel, replay, estimate);
  }

  /**
   * Returns a copy that is also charged to the ancestor runs.
   *
   * @param namespaces the namespaces of the run and its ancestors
   * @param root the topmost ancestor, whose counters cover all its descendants
   */
  public Bill withAncestors(List<String> namespaces, Optional<String> root) {
    List<Map<String, String>> others =
        namespaces.stream().skip(1).distinct().map(it -> ancestorPath(it, root)).toList();
    return withPaths(path, others);
  }

  /**
   * Returns a copy that is charged to the owner. If another principal started the run, such as an
   * event, the budgets of that principal still apply too, and so do those of the people who caused
   * it. A service has a cap of its own, so the issuer of its key is not charged.
   */
  public Bill paidBy(Owner owner) {
    List<Map<String, String>> owned = paths().map(it -> withOwner(it, owner)).toList();
    List<Map<String, String>> others = new ArrayList<>(owned.subList(1, owned.size()));
    paths().filter(it -> !owner.principal().equals(it.get(Budget.KEY))).forEach(others::add);
    for (CausingPerson cause : owner.causedBy()) {
      if (cause.via() != CausingPerson.Via.KEY) {
        Owner person = new Owner(cause.person(), cause.team(), Optional.empty());
        owned.forEach(it -> others.add(withOwner(it, person)));
      }
    }
    return withPaths(owned.getFirst(), others);
  }

  /** Returns a copy that is also charged to each of the tags, as {@link CallTags} names them. */
  public Bill withTags(List<String> tags) {
    if (tags.isEmpty()) {
      return this;
    }
    List<Map<String, String>> others = new ArrayList<>(above.orElse(List.of()));
    for (String tag : tags) {
      paths()
          .map(HashMap::new)
          .forEach(
              it -> {
                it.put(Budget.TAG, tag);
                others.add(it);
              });
    }
    return withPaths(path, others);
  }

  private Bill withPaths(Map<String, String> own, List<Map<String, String>> others) {
    var above = Optional.of(others).filter(it -> !it.isEmpty());
    return new Bill(tenant, key, own, most, above, needed, unpricedModel, replay, estimate);
  }

  private static Map<String, String> withOwner(Map<String, String> path, Owner owner) {
    Map<String, String> owned = new HashMap<>(path);
    owned.put(Budget.KEY, owner.principal());
    owner.team().ifPresent(it -> owned.put(Budget.TEAM, it));
    owner.endUser().ifPresent(it -> owned.put(Budget.END_USER, it));
    return owned;
  }

  /** Returns a copy which states that the called model has no price. */
  public Bill withUnpricedModel(String model) {
    return new Bill(tenant, key, path, most, above, needed, Optional.of(model), replay, estimate);
  }

  /** Returns whether the model has no price, and the call is charged an estimate instead. */
  public boolean hasEstimatedPrice() {
    return unpricedModel.isPresent() && most.costMicros() > 0;
  }

  /** Returns a copy which states whether a replay makes the call. */
  public Bill withReplay(boolean isReplay) {
    return new Bill(tenant, key, path, most, above, needed, unpricedModel, isReplay, estimate);
  }

  /** Returns a copy that counts these amounts if the call is lost. */
  public Bill withEstimate(QuotaAmounts amounts) {
    return new Bill(
        tenant, key, path, most, above, needed, unpricedModel, replay, Optional.of(amounts));
  }

  /** Returns whether the call is part of a replay or an evaluation, which notify no one. */
  public boolean defersNotices() {
    return replay || EvaluationRuns.isReserved(path.getOrDefault(Budget.RUN, ""));
  }

  private Map<String, String> ancestorPath(String namespace, Optional<String> root) {
    Map<String, String> other = new HashMap<>(path);
    other.put(Budget.NAMESPACE, namespace);
    root.ifPresent(it -> other.put(Budget.RUN, it));
    return other;
  }

  /** Returns the distinct paths that are charged. */
  public Stream<Map<String, String>> paths() {
    return Stream.concat(Stream.of(path), above.stream().flatMap(List::stream)).distinct();
  }
}

package io.signalbox.formats.gemini;

import io.signalbox.protocol.Sha256;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Gives each function call of a conversation a unique id, and finds the call that a response
 * answers. Gemini's ids are optional, so a response without one answers the earliest open call of
 * its name. An id depends only on the calls before it, so it stays the same as the history grows.
 */
final class GeminiCallIds {
  private static final String MADE_UP_PREFIX = "gemini_call_";
  private static final int MADE_UP_BYTES = 10;

  private record OpenCall(String id, String writtenId) {}

  private final String seed;
  private final Set<String> used = new HashSet<>();
  private final Map<String, Set<OpenCall>> openByName = new HashMap<>();
  private final Map<List<String>, Deque<OpenCall>> openByNameAndId = new HashMap<>();

  /** The seed distinguishes the ids of one reply from those of other replies. */
  GeminiCallIds(String seed) {
    this.seed = seed;
  }

  static boolean isMadeUp(String id) {
    return id.startsWith(MADE_UP_PREFIX);
  }

  /** Registers a call and returns its id, which is the written one unless that is empty or used. */
  String open(String writtenId, String name) {
    String id = writtenId;
    while (id.isEmpty() || !used.add(id)) {
      id = makeUp(seed + "\n" + used.size() + "\n" + name + "\n" + id);
    }
    OpenCall call = new OpenCall(id, writtenId);
    openByName.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(call);
    openByNameAndId.computeIfAbsent(List.of(name, writtenId), _ -> new ArrayDeque<>()).add(call);
    return id;
  }

  /** Returns the id of the call that a response answers. */
  Optional<String> answer(String writtenId, String name) {
    Set<OpenCall> named = openByName.getOrDefault(name, Set.of());
    if (named.isEmpty()) {
      return Optional.empty();
    }
    var sameId = Optional.ofNullable(openByNameAndId.get(List.of(name, writtenId)));
    OpenCall call = sameId.map(Deque::peek).orElseGet(() -> named.iterator().next());
    named.remove(call);
    Objects.requireNonNull(openByNameAndId.get(List.of(name, call.writtenId()))).remove();
    return Optional.of(call.id());
  }

  /** Forgets unanswered calls, so that they do not take the responses to a later turn's calls. */
  void startModelTurn() {
    openByName.clear();
    openByNameAndId.clear();
  }

  private static String makeUp(String source) {
    return MADE_UP_PREFIX + HexFormat.of().formatHex(Sha256.of(source), 0, MADE_UP_BYTES);
  }
}

package io.signalbox.runtime.run;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.conversation.Share;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OwnTools;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * A run's progress in a conversation or a named session. A fork continues from there in its own
 * copy.
 *
 * @param key the key of the last answered call, {@code RUN-NUMBER}
 * @param position the position in the conversation; 0 for a session
 */
public record Spoken(String key, String name, long position) {
  /** A fork starts any further conversations and sessions empty. */
  private static final int MOST = 1_000;

  private String run() {
    return key.substring(0, key.lastIndexOf('-'));
  }

  static RunState after(RunState s, Optional<Work> work, Fact.CallSettled f) {
    if (!(work.orElse(null) instanceof Work.Calling call)
        || !(f.outcome() instanceof Outcome.Succeeded ok)) {
      return s;
    }
    boolean agent = call.kind() == CallKind.AGENT;
    if (!agent && !call.target().equals(OwnTools.SAY)) {
      return s;
    }
    RunState next = s;
    String session = call.arguments().path("session").asText("");
    if (agent && !session.isEmpty()) {
      Spoken here = new Spoken(f.key(), session, 0);
      next = here.noted(next, stem(call.target(), session, here.run()));
    }
    String conversation = call.arguments().path("conversation").asText("");
    long position = ok.result().path("position").asLong();
    return position > of(s, conversation).map(Spoken::position).orElse(0L)
        ? new Spoken(f.key(), conversation, position).noted(next, conversation)
        : next;
  }

  private RunState noted(RunState s, String under) {
    Map<String, Spoken> all = s.began().spoken().orElse(Map.of());
    PMap<String, Spoken> kept =
        all instanceof PMap<String, Spoken> it ? it : HashTreePMap.from(all);
    return all.size() >= MOST && !all.containsKey(under)
        ? s
        : s.with(s.began().having(kept.plus(under, this)));
  }

  private static Optional<Spoken> of(RunState s, String under) {
    return s.begun().flatMap(Begun::spoken).map(it -> it.get(under));
  }

  /**
   * Returns the part of a conversation that a run which has not written to it yet shares with its
   * source run.
   */
  public static Share share(RunId run, RunState s, String conversation) {
    return of(s, conversation)
        .filter(it -> !it.run().equals(run.id()))
        .map(it -> new Share(it.run(), it.position))
        .orElse(Share.NOTHING);
  }

  /** Returns the source run's last message in the session that corresponds to this one. */
  static Optional<Brief.Point> seed(RunId run, RunState s, SessionId session) {
    return s.began()
        .forkedFrom()
        .flatMap(_ -> of(s, stem(session.agent(), session.session(), run.id())))
        .filter(it -> !it.run().equals(run.id()))
        .map(it -> new Brief.Point(new SessionId(run.tenant(), session.agent(), it.name), it.key));
  }

  /**
   * Returns the session that a name refers to in this run. A fork never uses a session of its
   * source run.
   */
  static String session(RunId run, RunState s, String name) {
    if (s.began().forkedFrom().isEmpty() || word(run.id()).matcher(name).find()) {
      return name;
    }
    String own =
        word(s.began().forkedFrom().get().run())
            .matcher(name)
            .replaceAll(Matcher.quoteReplacement(run.id()));
    return own.equals(name) ? name + "." + run.id() : own;
  }

  /** Returns the part of a session's name that is the same in a run and its forks. */
  private static String stem(String agent, String session, String run) {
    String stem = session.contains(run) ? word(run).matcher(session).replaceAll("*") : session;
    return agent + "|" + (stem.endsWith(".*") ? stem.substring(0, stem.length() - 2) : stem);
  }

  private static Pattern word(String id) {
    return Pattern.compile("(?<![A-Za-z0-9])" + Pattern.quote(id) + "(?![A-Za-z0-9])");
  }
}

package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.view.Views;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Passes the answer of a session's sender to the run that holds the call. The run checks the sender
 * and the kind of wait. Methods block.
 */
public record WaitAnswerService(
    ModuleClients modules, AgentSessionClient sessions, SessionJournalReader journals) {
  private static final int HISTORY_PAGE = 500;

  /** Returns once the answer is in the run's journal. Giving the same answer again does nothing. */
  public void answer(ApiCall call, SessionId session, String waitId, WaitAnswer answer) {

    SessionWait wait =
        Blocking.await(sessions.get(session)).waiting().stream()
            .filter(it -> it.waitId().equals(waitId))
            .findFirst()
            .orElseGet(() -> requireEndedWait(session, waitId));
    RunId run = new RunId(session.tenant(), wait.run());
    JsonNode json = answer.toJson();
    try {
      BiFunction<JsonNode, ActorRef<RunReply>, RunCommand> command =
          (stored, to) -> new RunCommand.Answer(waitId, stored, call.caller().owner(), to);
      var _ = Blocking.await(modules.runs().ask(run, json, command));
    } catch (RuntimeException e) {
      // A busy run may not reply in time, although it has stored this answer.
      int status = ProblemMapper.toProblem(e).status();
      if ((status != 409 && status != 503) || !wasGiven(run, waitId, json)) {
        throw e;
      }
    }
  }

  /** Only the journal knows a wait that has ended, as it has for a repeated answer. */
  private SessionWait requireEndedWait(SessionId session, String waitId) {
    long rows = 0;
    for (List<SessionEventBatch> page = journals.readAfter(session, rows);
        !page.isEmpty();
        page = journals.readAfter(session, rows)) {
      for (SessionEvent event : page.stream().flatMap(it -> it.facts().stream()).toList()) {
        if (event instanceof SessionEvent.WaitStarted it && it.held().waitId().equals(waitId)) {
          return it.held();
        }
      }
      rows += page.size();
    }
    throw ProblemException.notFound("This session has no wait with this id.");
  }

  /** A run forgets a call that has ended, so only its history knows the earlier answer. */
  private boolean wasGiven(RunId run, String waitId, JsonNode answer) {
    String hash = JsonDigest.of(answer);
    for (long after = 0; ; ) {
      Views.Events page = readHistory(run, after);
      var events = page.items().stream().map(Views.HistoryEvent::data);
      boolean isFound =
          events.anyMatch(
              it ->
                  it.path("waitId").asText().equals(waitId)
                      && it.path("answerHash").asText().equals(hash));
      if (isFound || !page.more() || page.items().isEmpty()) {
        return isFound;
      }
      after = page.items().getLast().seq();
    }
  }

  private Views.Events readHistory(RunId run, long after) {
    return Blocking.await(modules.views().history(run, after, HISTORY_PAGE));
  }
}

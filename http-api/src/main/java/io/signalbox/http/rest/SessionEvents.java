package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionTurn;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Produces the events of an agent session after a cursor. The cursor holds the journal row, the
 * event within it, and how much of the model's current answer has been sent. Streamed text is not
 * journaled piece by piece, but no text is sent twice.
 */
final class SessionEvents {
  private static final Pattern PLACE = Pattern.compile("\\d{1,15}(-\\d{1,9}){4}");
  private final List<Following.Event> events = new ArrayList<>();
  private long rows;
  private int facts;
  private int thoughts;
  private int words;
  private int print;

  SessionEvents(String place) {
    if (place.equals("0")) {
      return;
    }
    if (!PLACE.matcher(place).matches()) {
      throw Problem.invalid("The cursor must be the ID of an event of this session.")
          .withCode(ErrorCode.INVALID_CURSOR);
    }
    String[] parts = place.split("-", -1);
    rows = Long.parseLong(parts[0]);
    facts = Integer.parseInt(parts[1]);
    thoughts = Integer.parseInt(parts[2]);
    words = Integer.parseInt(parts[3]);
    print = Integer.parseInt(parts[4]);
  }

  long rows() {
    return rows;
  }

  Following.Look look() {
    return new Following.Look(events, place(), false);
  }

  void take(SessionTurn turn) {
    while (facts < turn.facts().size()) {
      SessionFact fact = turn.facts().get(facts);
      if (fact instanceof SessionFact.ModelReplied it) {
        switch (it.answer()) {
          case ModelAnswer.Text said ->
              hear(said.metadata().path("thoughts").asText(), said.content());
          case ModelAnswer.ToolCalls said ->
              hear(said.metadata().path("thoughts").asText(), said.content());
          case ModelAnswer.Failed _ -> hear("", "");
        }
      }
      if (fact instanceof SessionFact.ModelAsked) {
        hear("", "");
      }
      if (fact instanceof SessionFact.ModelReplied) {
        begin();
      }
      facts++;
      tell(fact);
    }
    rows++;
    facts = 0;
  }

  /**
   * Applies the current answer so far. If it does not continue the text already sent, the model has
   * started over.
   */
  void hear(String thought, String said) {
    if (thoughts > thought.length() || words > said.length() || print != print(thought, said)) {
      begin();
      add("discard", Json.object());
    }
    if (thoughts < thought.length()) {
      String more = thought.substring(thoughts);
      thoughts = thought.length();
      print = print(thought, said);
      add("thoughts", Json.object().put("text", more));
    }
    if (words < said.length()) {
      String more = said.substring(words);
      words = said.length();
      print = print(thought, said);
      add("words", Json.object().put("text", more));
    }
  }

  private int print(String thought, String said) {
    return (thought.substring(0, thoughts) + said.substring(0, words)).hashCode() & 0xfffffff;
  }

  private void begin() {
    thoughts = 0;
    words = 0;
    print = 0;
  }

  private void tell(SessionFact fact) {
    ObjectNode data = Json.object().put("key", fact.key());
    switch (fact) {
      case SessionFact.MessageReceived it ->
          add("message", data.put("run", it.run().id()).put("text", it.message()));
      case SessionFact.ModelAsked it ->
          add("asking", data.put("purpose", it.purpose().orElse("reply")).put("again", it.again()));
      case SessionFact.ModelReplied it -> {
        if (it.answer() instanceof ModelAnswer.ToolCalls wanted) {
          add("toolCalls", data.set("calls", Json.tree(wanted.calls())));
        }
      }
      case SessionFact.ToolSettled it ->
          add(
              "toolResult",
              data.put("callId", it.callId()).setAll((ObjectNode) Json.tree(it.outcome())));
      case SessionFact.Replied it ->
          add("reply", data.setAll((ObjectNode) Json.tree(it.outcome())));
      case SessionFact.Undelivered it -> add("undelivered", data.put("why", it.why()));
      case SessionFact.Abandoned _ -> add("abandoned", data);
      case SessionFact.Continued it -> add("continued", data.put("key", it.through()));
      case SessionFact.Concluded _, SessionFact.Steered _, SessionFact.SessionErased _ -> {}
    }
  }

  private void add(String type, ObjectNode data) {
    events.add(new Following.Event(place(), type, data.put("type", type).put("id", place())));
  }

  private String place() {
    return rows + "-" + facts + "-" + thoughts + "-" + words + "-" + print;
  }
}

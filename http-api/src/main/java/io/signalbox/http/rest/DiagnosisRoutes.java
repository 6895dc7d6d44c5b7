package io.signalbox.http.rest;

import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.view.ViewQuery;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The route that explains why a run is in its current state. */
final class DiagnosisRoutes {
  /** A diagnosis reads two complete histories. */
  private static final Duration READING = Duration.ofSeconds(20);

  private final Rooms rooms;
  private final InstantSource clock;

  DiagnosisRoutes(Rooms rooms, InstantSource clock) {
    this.rooms = rooms;
    this.clock = clock;
  }

  List<Endpoint> endpoints() {
    return List.of(Endpoint.get("/v1/runs/{id}/diagnosis", this::diagnosis));
  }

  private CompletionStage<Answer> diagnosis(Call call) {
    RunId run = RunIds.seek(call);
    return rooms
        .views()
        .ask(
            ViewQuery.Reply.Diagnosed.class,
            READING,
            to -> new ViewQuery.Diagnose(run, clock.instant(), to))
        .thenApply(it -> Answer.ok(it.diagnosis()));
  }
}

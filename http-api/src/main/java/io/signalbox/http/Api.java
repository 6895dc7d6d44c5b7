package io.signalbox.http;

import io.signalbox.http.a2a.A2aDoor;
import io.signalbox.http.admission.Lasting;
import io.signalbox.http.jobs.Jobs;
import io.signalbox.http.mcp.McpDoors;
import io.signalbox.http.mcp.McpFront;
import io.signalbox.http.openai.ModelDoor;
import io.signalbox.http.rest.RequestTimeouts;
import io.signalbox.http.rest.RestFront;
import io.signalbox.http.runs.Decisions;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.audit.Trail;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Assembles all endpoints that the server exposes. A test compares them with the OpenAPI document.
 */
final class Api {
  private Api() {}

  static List<Endpoint> endpoints(
      ActorSystem<?> system, HttpSettings settings, Doors doors, InstantSource clock) {
    Rooms rooms = doors.rooms(system, settings);
    Lasting lasting = new Lasting(settings.lasting());
    Starter starter = new Starter(rooms, clock, lasting);
    Decisions decisions = new Decisions(rooms, Trail.of(system));
    McpFront mcp =
        new McpFront(
            system,
            settings.host(),
            settings.mcp(),
            settings.patience(),
            settings.callPatience(),
            settings.heartbeat(),
            doors.mcp());
    RestFront rest =
        new RestFront(
            system,
            clock,
            new RequestTimeouts(
                settings.patience(),
                settings.waitLimit(),
                settings.callPatience(),
                settings.heartbeat(),
                settings.poll(),
                settings.pollMost()),
            settings.hooks(),
            doors.blobs(),
            doors.commons(),
            doors.audit(),
            doors.tools(),
            doors.detectors());
    Jobs jobs = new Jobs(rooms, starter);
    return Stream.of(
            rest.endpoints(rooms, starter, decisions, lasting),
            mcp.endpoints(rooms, starter, decisions, lasting),
            jobs.endpoints(),
            new ModelDoor(jobs, lasting, doors.models(), clock).endpoints(),
            new A2aDoor(
                    rooms,
                    starter,
                    decisions,
                    doors.commons().pushes(),
                    lasting,
                    new McpDoors(settings.host(), settings.mcp()))
                .endpoints(),
            new SessionRoutes(rooms.access(), new SessionCookie(settings.site())).endpoints())
        .flatMap(List::stream)
        .toList();
  }
}

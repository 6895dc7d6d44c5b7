package io.signalbox.http.rest;

import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.jobs.JobReplayer;
import io.signalbox.http.rest.governance.ValueEraser;
import io.signalbox.protocol.thread.ThreadActivity;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes of extensions, and the services that they provide to routes of the core. */
public record ApiParts(
    List<HttpEndpoint> routes,
    Optional<JobReplayer> replayer,
    Optional<ValueEraser> eraser,
    Optional<ThreadActivity> threads) {
  public ApiParts {
    routes = List.copyOf(routes);
  }

  /** Returns routes without any service. */
  public static ApiParts of(List<HttpEndpoint> routes) {
    return new ApiParts(routes, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Returns the routes of both. If both have a service, it is taken from this one. */
  public ApiParts plus(ApiParts other) {
    var allRoutes = Stream.concat(routes.stream(), other.routes.stream()).toList();
    var anyReplayer = replayer.or(other::replayer);
    return new ApiParts(
        allRoutes, anyReplayer, eraser.or(other::eraser), threads.or(other::threads));
  }
}

package io.signalbox.http;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Listens on the discovery port, on which pods are probed. It answers every request with 404. */
public final class ContactPoint {
  private ContactPoint() {}

  /** Starts to listen. */
  public static void start(ActorSystem<?> system, int port) {
    String host = system.settings().config().getString("signalbox.cluster.bind-host");
    var server = Http.get(system).newServerAt(host, port);
    var _ =
        server.bindSync(
            request -> {
              request.discardEntityBytes(system);
              return HttpResponse.create().withStatus(404);
            });
  }
}

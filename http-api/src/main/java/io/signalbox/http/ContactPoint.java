package io.signalbox.http;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Lists the members on the discovery port, in the format of Pekko's Cluster Bootstrap. A node of
 * release 0.5 needs that to restart beside newer nodes, and pods are probed on that port.
 */
public final class ContactPoint {
  private record SeedNode(String node, long nodeUid, String status, Set<String> roles) {
    SeedNode(Member member) {
      this(
          member.address().toString(),
          member.uniqueAddress().longUid(),
          member.status().toString(),
          member.getRoles());
    }
  }

  private record SeedNodes(String selfNode, List<SeedNode> seedNodes) {}

  /** Starts to listen. Only the path that is derived from the secret is answered. */
  public static void start(ActorSystem<?> system, int port, String secret) {
    String base = secret.isEmpty() ? "" : "/" + Sha256.hex("signalbox contact point " + secret);
    String host = system.settings().config().getString("signalbox.cluster.bind-host");
    var server = Http.get(system).newServerAt(host, port);
    var _ =
        server.bindSync(
            request -> {
              request.discardEntityBytes(system);
              return request.getUri().path().equals(base + "/bootstrap/seed-nodes")
                  ? listMembers(system)
                  : HttpResponse.create().withStatus(404);
            });
  }

  private static HttpResponse listMembers(ActorSystem<?> system) {
    var all = Cluster.get(system).state().getMembers().spliterator();
    List<SeedNode> members = StreamSupport.stream(all, false).map(SeedNode::new).toList();
    if (members.isEmpty()) {
      // An empty list would count towards the nodes with which the caller may found a cluster.
      return HttpResponse.create().withStatus(503);
    }
    SeedNodes answer = new SeedNodes(system.address().toString(), members);
    return HttpResponse.create()
        .withEntity(ContentTypes.APPLICATION_JSON, Json.MAPPER.valueToTree(answer).toString());
  }
}

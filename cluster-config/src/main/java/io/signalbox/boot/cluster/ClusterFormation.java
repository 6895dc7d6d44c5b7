package io.signalbox.boot.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.config.ClusterSettings;
import io.signalbox.boot.config.DiscoverySettings;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.support.platform.BuildInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.apache.pekko.management.javadsl.PekkoManagement;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;

/** Configures how a node discovers and joins the other nodes. */
public final class ClusterFormation {
  private ClusterFormation() {}

  /** Returns the Pekko settings that application.conf cannot derive from the cluster settings. */
  public static Config pekkoConfig(ClusterSettings settings) {
    Map<String, Object> overrides = new HashMap<>();
    // During an upgrade, shards then move directly to new nodes instead of to other old ones.
    overrides.put("pekko.cluster.app-version", BuildInfo.VERSION);
    overrides.put(
        "pekko.cluster.roles",
        Stream.concat(
                settings.roles().stream().sorted(), FormatLevel.ROLES_OF_PREVIOUS_RELEASE.stream())
            .toList());
    // Running sockets on the actors' threads saves a thread switch for each read and each accepted
    // connection. A node with peers must not do so, because its heartbeats would wait behind its
    // work, and the others would remove it from the cluster when it is busy. A node without seeds
    // can have peers too, unless its port is random.
    if (settings.port() == 0) {
      overrides.put("pekko.io.tcp.worker-dispatcher", "pekko.actor.default-dispatcher");
      overrides.put("pekko.io.tcp.management-dispatcher", "pekko.actor.default-dispatcher");
    }
    DiscoverySettings discovery = settings.discovery();
    overrides.put(
        "pekko.discovery.method",
        switch (discovery.method()) {
          case NONE, STATIC -> "config";
          case KUBERNETES -> "kubernetes-api";
          case DNS -> "pekko-dns";
        });
    if (discovery.method() == DiscoverySettings.Method.STATIC) {
      overrides.put(
          "pekko.management.cluster.bootstrap.contact-point-discovery.effective-name", "nodes");
      overrides.put(
          "pekko.discovery.config.services", Map.of("nodes", endpoints(discovery.contacts())));
    }
    // Pekko would log every setting, including the secrets.
    overrides.put("pekko.log-config-on-start", false);
    if (!discovery.secret().isEmpty()) {
      overrides.put("pekko.management.http.base-path", secretPath(discovery.secret()));
    }
    settings
        .namespace()
        .ifPresent(
            name -> {
              overrides.put("pekko.discovery.kubernetes-api.pod-namespace", name);
              overrides.put("pekko.coordination.lease.kubernetes.namespace", name);
            });
    settings.tls().ifPresent(_ -> overrides.put("pekko.remote.artery.transport", "tls-tcp"));
    return ConfigFactory.parseMap(overrides, "the cluster's settings");
  }

  /**
   * Returns the setup of the node's actor system: its configuration and its certificates, if any.
   */
  public static ActorSystemSetup setup(Config config, ClusterSettings settings) throws IOException {
    ActorSystemSetup setup = ActorSystemSetup.create(BootstrapSetup.create(config));
    if (settings.tls().isEmpty()) {
      return setup;
    }
    NodeTls tls = NodeTls.of(settings.tls().get());
    return setup.and(SSLEngineProviderSetup.create(_ -> tls));
  }

  private static Map<String, Object> endpoints(List<String> contacts) {
    List<Map<String, Object>> endpoints = new ArrayList<>();
    for (String contact : contacts) {
      int colon = contact.indexOf(':');
      endpoints.add(
          Map.of(
              "host",
              contact.substring(0, colon),
              "port",
              Integer.parseInt(contact.substring(colon + 1))));
    }
    return Map.of("endpoints", endpoints);
  }

  /**
   * Derives the contact point's path from the secret. Other paths return 404, and the secret itself
   * is never sent.
   */
  private static String secretPath(String secret) {
    return Sha256.hex("signalbox contact point " + secret);
  }

  /** Joins an existing cluster or forms a new one. */
  public static void join(
      ActorSystem<?> system, ClusterSettings settings, NodeRegistry.ConnectionSource database) {
    Cluster cluster = Cluster.get(system);
    if (!settings.seeds().isEmpty()) {
      List<Address> seeds =
          settings.seeds().stream().map(seed -> address(system.name(), seed)).toList();
      if (seeds.getFirst().equals(cluster.selfMember().address())) {
        Thread.ofVirtual()
            .name("joining")
            .start(() -> new FirstSeedJoiner(seeds, database).join(system));
      } else {
        cluster.manager().tell(new JoinSeedNodes(seeds));
      }
    } else if (settings.discovery().method() == DiscoverySettings.Method.NONE) {
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
    } else {
      var _ = PekkoManagement.get(system).start();
      ClusterBootstrap.get(system.classicSystem()).start();
    }
  }

  /**
   * Returns the addresses of all members of this node's cluster. The set is empty until the node
   * has joined.
   */
  public static Set<String> members(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    Set<String> all = new HashSet<>();
    cluster.state().getMembers().forEach(member -> all.add(member.address().toString()));
    return all.contains(cluster.selfMember().address().toString()) ? all : Set.of();
  }

  /** Returns the addresses of the members whose release is too old to run beside this one. */
  public static List<String> membersBeforePreviousRelease(ActorSystem<?> system) {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
        .filter(it -> !it.getRoles().containsAll(FormatLevel.ROLES_OF_PREVIOUS_RELEASE))
        .map(it -> it.address().toString())
        .toList();
  }

  private static Address address(String system, String seed) {
    return AddressFromURIString.parse("pekko://" + system + "@" + seed);
  }
}

package io.signalbox.journey;

import io.signalbox.boot.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests nodes that find each other through a DNS name. */
@Tag("long")
class DnsDiscoveryJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @Test
  void nodesOfOneNameBeginAClusterAndALaterOneJoinsIt() throws Exception {
    Path data = TestDataFolders.make("named");
    try (StubDnsServer names = new StubDnsServer()) {
      names.add("127.0.1.1");
      names.add("127.0.1.2");
      try (ServerProcess first = node(data, names, "127.0.1.1");
          ServerProcess second = node(data, names, "127.0.1.2")) {
        Client client = first.ready();
        second.ready();
        Eventually.get("two members", () -> members(client), count -> count == 2);
        names.add("127.0.1.3");
        try (ServerProcess third = node(data, names, "127.0.1.3")) {
          third.ready();
          Eventually.get("three members", () -> members(client), count -> count == 3);
        }
      }
    }
    TestDataFolders.delete(data);
  }

  private static ServerProcess node(Path data, StubDnsServer names, String address)
      throws Exception {
    Path own = Files.createDirectory(data.resolve(address));
    Path settings =
        Files.writeString(
            own.resolve("settings.conf"),
            """
            signalbox.cluster { host = "%s", port = 25520 }
            signalbox.cluster.discovery { method = dns, service = "nodes.example" }
            pekko.io.dns.async-dns.nameservers = ["%s"]
            """
                .formatted(address, names.address()));
    return ServerProcess.start(
        own,
        "--port",
        "0",
        "--config",
        settings.toString(),
        "--db-url",
        LiveGateway.address(DATABASE));
  }

  private static int members(Client client) throws Exception {
    return client.get("/v1/cluster").expect(200).json().path("members").size();
  }
}

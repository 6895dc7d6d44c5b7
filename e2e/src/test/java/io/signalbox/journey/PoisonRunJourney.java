package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a run that is active whenever its node dies is not recovered indefinitely. */
@Tag("long")
class PoisonRunJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static ServerProcess server(Path data) throws Exception {
    Path settings =
        Files.writeString(
            data.resolve("endless.conf"),
            "signalbox.runtime.expressions { steps = 2000000000, allocated-bytes = 1000 GiB }");
    return ServerProcess.start(
        data,
        "--port",
        "0",
        "--db-url",
        LiveGateway.address(DATABASE),
        "--config",
        settings.toString());
  }

  private static int begun() throws Exception {
    return DATABASE
        .database()
        .callBlocking(
            connection -> {
              try (Statement statement = connection.createStatement();
                  ResultSet row =
                      statement.executeQuery("select coalesce(max(begun), 0) from long_turn")) {
                row.next();
                return row.getInt(1);
              }
            });
  }

  @Test
  void aRunIsSuspendedWithAReasonAfterItsSecondCrash() throws Exception {
    Path data = TestDataFolders.make("deadly");
    ServerProcess first = server(data);
    Client client = first.ready();
    client.deploy(
        "endless",
        """
        do:
          - pause: {wait: {milliseconds: 1}}
          - think: {set: {n: '${ reduce range(1900000000) as $i (0; . + 1) }'}}
        """);
    client.start("endless", "id: endless");
    Eventually.get("the turn is noted", PoisonRunJourney::begun, it -> it == 1);
    first.kill();
    ServerProcess second = server(data);
    second.ready();
    Eventually.get("it is noted again", PoisonRunJourney::begun, it -> it == 2);
    second.kill();
    try (ServerProcess third = server(data)) {
      Client last = third.ready();
      JsonNode run =
          Eventually.get(
              "it is suspended",
              () -> last.run("endless"),
              it -> it.path("status").asText().equals("suspended"));
      assertThat(run.at("/waitingFor/0/kind").asText()).isEqualTo("resume");
      assertThat(run.at("/waitingFor/0/what").asText()).contains("Twice the node");
    }
    TestDataFolders.delete(data);
  }
}

package io.signalbox.bench.usage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Sets up 40 separated teams of 50 people, each of whom has a key. Person N is in team N / 50, and
 * the first person of a team leads it.
 */
final class BenchCompany {
  static final int TEAMS = 40;
  static final int TEAM_SIZE = 50;

  /** More than a page, so that every item of a list has a prompt to decrypt and show. */
  private static final int REAL_CALLS = 60;

  private static final String JSON = "application/json";

  private final GatewayProcess server;
  private final Map<Integer, String> keys = new HashMap<>();

  BenchCompany(GatewayProcess server, BenchPostgres.DatabaseHandle database) throws IOException {
    this.server = server;
    try (BenchHttpConnection admin = server.connect()) {
      require(admin.put("/v1/access-settings", "{\"separation\": \"teams\"}"));
      for (int team = 0; team < TEAMS; team++) {
        require(admin.put("/v1/teams/team-" + team, team(team).toString()));
      }
    }
    // Only the people who send requests need a key with a secret, and this is much faster.
    database.execute(
        """
        insert into api_key (tenant, id, principal, roles, secret_hash)
        select 'default', md5('key' || n), 'user:person-' || n, '{}', md5('secret' || n)
        from generate_series(0, %d) n;
        analyze api_key
        """
            .formatted(TEAMS * TEAM_SIZE - 1));
  }

  private static ObjectNode team(int number) {
    ObjectNode team = Json.object().put("budget", "2000/month").put("memberBudget", "100/month");
    team.putArray("models").add("openai/*");
    team.putArray("leads").add(principal(number * TEAM_SIZE));
    ArrayNode members = team.putArray("members");
    for (int i = 1; i < TEAM_SIZE; i++) {
      members.add(principal(number * TEAM_SIZE + i));
    }
    return team;
  }

  private static String principal(int person) {
    return "user:person-" + person;
  }

  BenchHttpConnection connectAs(int person) throws IOException {
    if (!keys.containsKey(person)) {
      try (BenchHttpConnection admin = server.connect()) {
        String request = Json.object().put("principal", principal(person)).toString();
        String created = require(admin.post("/v1/keys", request, JSON));
        keys.put(person, Json.MAPPER.readTree(created).path("secret").asText());
      }
    }
    return BenchHttpConnection.open(
        server.address(), "Authorization: Bearer " + keys.get(person) + "\r\n");
  }

  /** Makes calls through the gateway, because the synthetic history has no prompts. */
  void makeCalls(int person) throws IOException {
    try (BenchHttpConnection connection = connectAs(person)) {
      for (int i = 0; i < REAL_CALLS; i++) {
        ObjectNode request = Json.object().put("model", "openai/gpt-4o");
        request
            .putArray("messages")
            .addObject()
            .put("role", "user")
            .put("content", ("Question " + i + ". ").repeat(300));
        require(connection.post("/v1/chat/completions", request.toString(), JSON));
      }
    }
  }

  private static String require(BenchHttpConnection.Response response) throws IOException {
    if (response.status() >= 300) {
      throw new IOException("The company could not be set up: " + response);
    }
    return response.body();
  }
}

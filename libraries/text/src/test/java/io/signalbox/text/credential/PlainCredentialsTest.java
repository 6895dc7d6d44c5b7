package io.signalbox.text.credential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PlainCredentialsTest {
  private static final String SECRET = "s3cr3tV4lue0123456789abc";

  private static JsonNode json(String text) throws IOException {
    return Json.MAPPER.readTree(text.replace('\'', '"').replace("SECRET", SECRET));
  }

  @Test
  void aCredentialIsMaskedWhereverItStands() throws IOException {
    for (String settings :
        List.of(
            "{'headers': {'authorization': 'Bearer SECRET'}}",
            "{'headers': {'X-Service-Key': 'SECRET'}}",
            "{'headers': {'Cookie': ['session=SECRET']}}",
            "{'headers': {'X-Other': 'Bearer SECRET'}}",
            "{'url': 'https://ada:SECRET@example.com/a'}",
            "{'url': 'https://SECRET@example.com'}",
            "{'probe': {'url': 'https://example.com/{id}?a=1&access_token=SECRET'}}",
            "{'url': 'https://hooks.slack.com/services/T0/B0/SECRET'}",
            "{'query': {'api_key': 'SECRET'}}",
            "{'query': {'key': 'SECRET'}}",
            "{'use': {'authentications': {'a': {'basic': {'password': 'SECRET'}}}}}",
            "{'body': {'login': {'password': 'SECRET'}}}",
            "{'body': {'note': 'use ghp_SECRET'}}",
            "{'authentication': {'bearer': {'token': 'SECRET'}}}",
            "{'env': {'DATABASE_URL': 'postgres://app:SECRET@db/app'}}",
            "{'args': ['-y', '--token', 'SECRET']}",
            "{'args': ['--api-key=SECRET']}",
            "{'args': ['--header', 'X-Api-Key: SECRET']}")) {
      assertThat(PlainCredentials.maskSettings(json(settings)).toString())
          .as(settings)
          .contains(PlainCredentials.MASK)
          .doesNotContain(SECRET);
    }
  }

  @Test
  void placeholdersReferencesAndOrdinaryValuesAreKept() throws IOException {
    for (String settings :
        List.of(
            "{'headers': {'Authorization': 'Bearer {token}', 'Cookie': 'id={id}'}}",
            "{'url': 'https://example.com/a@b?key=PROJ-1&page_token=abcdefgh&token={token}'}",
            "{'url': 'https://{user}:{password}@example.com?mail=ada@example.com'}",
            "{'query': {'key': 'reports/2024-q1.csv', 'sort_key': 'created_at_2024_desc'}}",
            "{'query': {'key': '{key}', 'page_token': 'SECRET', 'max_tokens': '4096', 'signature': 'none'}}",
            "{'headers': {'Authorization': 'Bearer {{ token }}', 'X-Api-Key': '${ $secrets.crm.key }'}}",
            "{'credential': 'crm', 'secrets': {'Authorization': 'crm-token'}}",
            "{'authentication': {'bearer': {'use': 'crm-token'}}}",
            "{'body': {'token': 'USDC', 'max_tokens': 1000000, 'secret': true}}",
            "{'query': 'select 1 from users where password = :password'}",
            "{'args': ['--no-token', '--port', '8080', 'ssh://git@example.com/a']}")) {
      assertThat(PlainCredentials.maskSettings(json(settings))).isEqualTo(json(settings));
    }
  }

  @Test
  void aShortCredentialIsFoundByItsSchemeOrName() throws IOException {
    for (String settings :
        List.of(
            "{'headers': {'X-Auth': 'Bearer abc123def456'}}",
            "{'headers': {'X-Other': 'bearer abc'}}",
            "{'headers': {'X-Other': ['Basic YTpi']}}",
            "{'headers': {'X-Auth-Code': 'opensesame'}}",
            "{'args': ['--header', 'X-Other: Bearer abc123def456']}",
            "{'url': 'https://example.com?auth=opensesame'}",
            "{'url': 'https://example.com?key=abc123def456'}")) {
      assertThat(PlainCredentials.findIn(json(settings))).as(settings).hasSize(1);
    }
    assertThat(
            PlainCredentials.findIn(
                json(
                    "{'headers': {'X-Auth': 'Bearer {token}', 'X-Other': 'Basic ${ .login }', 'X-Auth-Method': 'password'},"
                        + " 'body': {'author': 'Ada Lovelace', 'plan': 'Basic plan', 'key': 'PROJECT-12345'},"
                        + " 'client': {'authentication': 'client_secret_post'}}")))
        .isEmpty();
  }
}

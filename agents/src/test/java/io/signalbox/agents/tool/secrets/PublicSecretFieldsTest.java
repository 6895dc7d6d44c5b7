package io.signalbox.agents.tool.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.TenantConnectionSource;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublicSecretFieldsTest {
  @ParameterizedTest
  @CsvSource({
    "username, support@example.com, token, a-long-token, true",
    "username, helpdesk, password, hunter22, true",
    "username, billing-integration-user, password, hunter22, true",
    "username, AC0123456789abcdef0123456789abcdef, password, fedcba9876543210fedcba9876543210, true",
    "username, my-api-key, password, '', false",
    "username, my-api-key, password, xxxx, false",
    "username, my-api-key, note, no password, false",
    "username, 0123456789abcdef0123, password, x-oauth-basic, false",
    "username, key_qzhvnwpxkrtmbdlfsgcj, password, api_token, false",
    "id, orders-client, secret, hunter22, true",
    "id, orders-client, note, no secret, false",
    "authority, https://idp.example/tenant, client, hunter22, true",
    "authority, https://ann:pw@idp.example, client, hunter22, false",
    "grant, client_credentials, client, hunter22, true",
    "grant, 0123456789abcdef, client, hunter22, false",
    "scopes, orders.read, client, hunter22, true",
    "resource, https://orders.example, grant, hunter22, true",
    "resource, https://orders.example?k=1, grant, hunter22, false",
    "resource, https://orders.example, token, hunter22, false",
    "url, https://hooks.example/0123, token, hunter22, false"
  })
  void onlyAFieldThatProvesNothingIsShown(
      String field, String value, String otherField, String other, boolean isShown)
      throws Exception {
    String secret = Json.object().put(field, value).put(otherField, other).toString();
    var masker =
        SecretMasker.maskingOnly(TestSecrets.of(Map.of("s", secret), TenantConnectionSource.NONE));
    assertThat(masker.mask(value)).isEqualTo(isShown ? value : "__secret.s." + field + "__");
    if (isShown) {
      assertThat(masker.mask(other)).isEqualTo("__secret.s." + otherField + "__");
    }
  }
}

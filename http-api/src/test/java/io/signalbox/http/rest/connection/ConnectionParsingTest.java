package io.signalbox.http.rest.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the errors of secrets and providers, none of which may repeat a credential. */
class ConnectionParsingTest {
  private static final ConnectionDirectory KINDS =
      new ConnectionDirectory() {
        @Override
        public List<Kind> kinds() {
          return List.of(new Kind("openai", Optional.empty(), false));
        }
      };

  private static <T> T parse(ResourceKind<T> kind, String name, String json) throws IOException {
    JsonFieldReader fields = JsonFieldReader.of(Json.MAPPER.readTree(json.replace('\'', '"')));
    T parsed = kind.parse(name, fields);
    fields.validate();
    return parsed;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "route|{'kind': 'openai'}|/name",
        "Own|{'kind': 'openai'}|/name",
        "p|{'kind': 'vllm'}|use openai for any server",
        "p|{'kind': 'openai', 'region': 's3-us-west-2'}|/region must be an AWS region",
        "p|{'kind': 'openai', 'location': 'hidden.test/'}|/location must be a location",
        "p|{'kind': 'openai', 'accessKey': {'idSecret': 'id'}}|/accessKey/keySecret is required",
        "p|{'kind': 'openai', 'serviceAccountSecret': '/etc/hidden'}|not the key itself",
        "p|{'kind': 'openai', 'entra': {'tenant': 't'}}|/entra needs tenant, clientId and",
        "p|{'kind': 'openai', 'identity': 'cloud', 'entra': {'authority': 'https://hidden.test'}}|/entra may have only",
        "p|{'kind': 'openai', 'models': {'*': 'm'}}|/models must map",
        "p|{'kind': 'openai', 'baseUrl': 'localhost:8000'}|/baseUrl must be an http",
        "p|{'kind': 'openai', 'baseUrl': 'https://me:hidden@host.test'}|/baseUrl must have no login",
        "p|{'kind': 'openai', 'baseUrl': 'https://host.test?key=hidden'}|/baseUrl must have no login",
        "p|{'kind': 'openai', 'apiKeySecret': 'sk-hidden'}|not the key itself",
        "p|{'kind': 'openai', 'apiKey': 'hidden'}|/apiKey is not a known field",
        "p|{'kind': 'openai', 'apis': ['embeddings']}|/apis",
        "p|{'kind': 'openai', 'prices': {'m': {'input': 1}}}|/prices/m/output is required",
        "p|{'kind': 'openai', 'prices': {'m': {'input': -1, 'output': 1}}}|/prices/m/input",
        "p|{'kind': 'openai', 'prices': {'gpt-*': {'input': 1, 'output': 1}}}|whole name"
      })
  void aProviderIsRefusedByCause(String name, String json, String cause) {
    assertThatThrownBy(() -> parse(new ProviderKind(KINDS), name, json))
        .hasMessageContaining(cause)
        .hasMessageNotContaining("hidden");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{}", "{'value': 12345}", "{'value': 'abc\\n'}", "{'value': {'user': 'me'}}"})
  void aSecretNeedsAValueThatCanBeMasked(String json) {
    assertThatThrownBy(() -> parse(new SecretKind(KINDS), "s", json))
        .hasMessageStartingWith("/value");
  }

  @Test
  void onlyTheByteOrderMarkAndFinalLineBreaksAreRemoved() throws IOException {
    assertThat(
            parse(new SecretKind(KINDS), "s", "{'value': '\\ufeffone\\ntwo \\r\\n'}")
                .value()
                .orElseThrow()
                .text())
        .isEqualTo("one\ntwo ");
  }

  @Test
  void anUnderscoreIsNamedOnlyIfItIsInTheHost() {
    assertThat(ProviderKind.findUrlError("http://my_llm:8000/v1").orElseThrow())
        .contains("underscore");
    assertThat(ProviderKind.findUrlError("http://my-llm:8000/v_1")).isEmpty();
    assertThat(ProviderKind.findUrlError("http://a_b@my-llm/v1").orElseThrow())
        .doesNotContain("underscore");
  }
}

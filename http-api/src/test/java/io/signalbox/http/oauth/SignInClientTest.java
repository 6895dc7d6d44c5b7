package io.signalbox.http.oauth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignInClientTest {
  private static final String ID = "https://app.example/client.json";
  private static final String DOCUMENT =
      """
      {"client_id": "https://app.example/client.json", "client_name": "Edi\\u202etor",
       "token_endpoint_auth_method": "none",
       "redirect_uris": ["https://app.example/back", "http://localhost/back",
         "http://app.example/back", "http://localhost.example/back", "editor://app/back"]}
      """;

  private final SignInClient client = SignInClient.fromDocument(ID, DOCUMENT);

  @ParameterizedTest
  @ValueSource(strings = {"https://app.example/back", "http://localhost:4711/back"})
  void onlyThePortOnLoopbackMayDiffer(URI uri) {
    assertThat(client.redirectUri(uri)).isEqualTo(uri);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://app.example:444/back",
        "https://app.example/back?x",
        "https://app.example/back/",
        "http://localhost:1@app.example/back",
        "http://app.example/back",
        "http://localhost.example/back",
        "editor://app/back"
      })
  void anUnlistedOrUnprotectedRedirectIsRefused(URI uri) {
    assertThatThrownBy(() -> client.redirectUri(uri)).isInstanceOf(OAuthException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"client.json", "client_name", "none", "{"})
  void aDocumentMustDescribeThePublicClientAtItsAddress(String damaged) {
    assertThatThrownBy(() -> SignInClient.fromDocument(ID, DOCUMENT.replace(damaged, "other")))
        .isInstanceOf(OAuthException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"app.example", "app.example/a/../b", "me@app.example/a", "app.example/a#b", " "})
  void theAddressOfADocumentIsPlain(String address) {
    assertThatThrownBy(() -> SignInClient.documentAddress("https://" + address))
        .isInstanceOf(OAuthException.class);
  }

  @Test
  void aNameHasNoInvisibleCharacters() {
    assertThat(client.name()).isEqualTo("Editor");
  }
}

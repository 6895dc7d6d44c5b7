import org.openapitools.client.ApiClient;

/** Configures the client of the library native. */
class Connection {
  static ApiClient open(String url, String key) {
    ApiClient client = new ApiClient();
    client.updateBaseUri(url);
    client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + key));
    return client;
  }

  static Object parse(ApiClient client, String json, Class<?> type) throws Exception {
    return client.getObjectMapper().readValue(json, type);
  }
}

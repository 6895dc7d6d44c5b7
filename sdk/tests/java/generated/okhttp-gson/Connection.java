import org.openapitools.client.ApiClient;

/** Configures the client of the library okhttp-gson. */
class Connection {
  static ApiClient open(String url, String key) {
    ApiClient client = new ApiClient();
    client.setBasePath(url).setReadTimeout(90_000).setBearerToken(key);
    return client;
  }

  static Object parse(ApiClient client, String json, Class<?> type) {
    return client.getJSON().getGson().fromJson(json, type);
  }
}

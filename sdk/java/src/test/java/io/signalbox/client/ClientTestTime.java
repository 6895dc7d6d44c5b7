package io.signalbox.client;

/** Scales the waits of these tests, which also run on Java 17 without the gateway's test jar. */
final class ClientTestTime {
  private ClientTestTime() {}

  static long scale(long timeout) {
    return timeout
        * Long.parseLong(System.getenv().getOrDefault("SIGNALBOX_TEST_TIME_FACTOR", "1"));
  }
}

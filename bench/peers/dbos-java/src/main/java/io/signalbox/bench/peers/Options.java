package io.signalbox.bench.peers;

import java.util.HashMap;
import java.util.Map;

/**
 * The command line.
 *
 * @param pool connections to the database
 */
record Options(String dbUrl, String user, String password, String schema, int pool) {
  static final String USAGE =
      """
      Dbos --db-url jdbc:postgresql://HOST:PORT/DATABASE --user USER --password PASSWORD
           [--pool CONNECTIONS] [--schema NAME]
      Each line of standard input starts one measurement: CALLERS WARM_UP_SECONDS MEASURED_SECONDS.
      The schema (signalbox_bench_dbos unless named) is dropped before and after.\
      """;

  Options {
    if (pool < 1) {
      throw new IllegalArgumentException("--pool must be more than 0");
    }
    if (!schema.matches("[a-z][a-z0-9_]{0,62}")) {
      throw new IllegalArgumentException("--schema must be a plain lower-case name");
    }
  }

  /** Throws IllegalArgumentException with a line for the reader where an option is wrong. */
  static Options parse(String... arguments) {
    Map<String, String> given = new HashMap<>();
    given.put("--user", "postgres");
    given.put("--password", "");
    given.put("--schema", "signalbox_bench_dbos");
    given.put("--pool", "20");
    for (int i = 0; i < arguments.length; i += 2) {
      boolean known = given.containsKey(arguments[i]) || arguments[i].equals("--db-url");
      if (!known || i + 1 == arguments.length) {
        throw new IllegalArgumentException(
            (known ? "value missing after " : "unknown option ") + arguments[i]);
      }
      given.put(arguments[i], arguments[i + 1]);
    }
    if (!given.containsKey("--db-url")) {
      throw new IllegalArgumentException("--db-url is missing");
    }
    return new Options(
        given.get("--db-url"),
        given.get("--user"),
        given.get("--password"),
        given.get("--schema"),
        Integer.parseInt(given.get("--pool")));
  }
}

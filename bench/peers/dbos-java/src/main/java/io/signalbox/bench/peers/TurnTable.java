package io.signalbox.bench.peers;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.sql.DataSource;

/** The histories of the sessions, with one row for each turn. Messages are JSON arrays. */
record TurnTable(DataSource pool, int window) {
  record History(int turns, String messages) {}

  void create() throws SQLException {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(
          "create table turn (session text, number int, messages text,"
              + " primary key (session, number))");
    }
  }

  /** Returns the number of turns, and the messages of those in the window. */
  History read(String session) throws SQLException {
    String sql = "select number, messages from turn where session = ? order by number desc limit ";
    try (Connection connection = pool.getConnection();
        PreparedStatement select = connection.prepareStatement(sql + window)) {
      select.setString(1, session);
      int turns = 0;
      Deque<String> messages = new ArrayDeque<>();
      for (ResultSet row = select.executeQuery(); row.next(); ) {
        turns = Math.max(turns, row.getInt("number"));
        String array = row.getString("messages");
        messages.addFirst(array.substring(1, array.length() - 1));
      }
      return new History(turns, "[" + String.join(",", messages) + "]");
    }
  }

  /** Adds a turn. A step may be repeated after a crash, so a second attempt changes nothing. */
  void add(String session, int number, String messages) throws SQLException {
    String sql = "insert into turn values (?, ?, ?) on conflict do nothing";
    try (Connection connection = pool.getConnection();
        PreparedStatement insert = connection.prepareStatement(sql)) {
      insert.setString(1, session);
      insert.setInt(2, number);
      insert.setString(3, messages);
      insert.executeUpdate();
    }
  }
}

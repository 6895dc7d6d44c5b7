package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.config.DatabaseSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.Driver;

class DatabaseAddressTest {
  @Test
  void aJdbcUrlIsTakenAsItIs() throws Exception {
    assertThat(parse("jdbc:postgresql://db:5433/x?sslmode=require"))
        .isEqualTo(
            new DatabaseAddress("jdbc:postgresql://db:5433/x?sslmode=require", "user", "secret"));
  }

  @Test
  void aPlainUrlCarriesItsLogin() throws Exception {
    assertThat(parse("postgresql://ada:p%40ss+word@db:5433/x?sslmode=require"))
        .isEqualTo(
            new DatabaseAddress("jdbc:postgresql://db:5433/x?sslmode=require", "ada", "p@ss+word"));
    assertThat(parse("postgres://db/x"))
        .isEqualTo(new DatabaseAddress("jdbc:postgresql://db/x", "user", "secret"));
  }

  @Test
  void anotherDatabaseIsRefusedWithoutShowingItsPassword() {
    assertThatThrownBy(() -> parse("mysql://ada:hidden@db/x"))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining("signalbox.database.url")
        .hasMessageNotContaining("hidden");
  }

  @Test
  void printsItselfWithoutThePassword() throws Exception {
    assertThat(parse("postgresql://ada:hidden@db/x").with("socketTimeout", 3).toString())
        .isEqualTo("jdbc:postgresql://db/x");
  }

  @Test
  void addsDriverPropertiesUnlessTheyAreSet() throws Exception {
    assertThat(parse("jdbc:postgresql://db/x").with("a", 1).with("b", 2).with("a", 3).url())
        .isEqualTo("jdbc:postgresql://db/x?a=1&b=2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      postgresql://a:5432,b_1:5433,[::1]/x | jdbc:postgresql://a:5432,b_1:5433,[::1]/x
      postgresql://a,b/x?target_session_attrs=read-write | jdbc:postgresql://a,b/x?targetServerType=primary
      postgresql://a/x?connect_timeout=4&application_name=gw | jdbc:postgresql://a/x?connectTimeout=4&ApplicationName=gw
      postgresql://a/x?sslrootcert=/ca.pem | jdbc:postgresql://a/x?sslrootcert=/ca.pem
      postgresql://a/x?sslrootcert=system | jdbc:postgresql://a/x?sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory&sslmode=verify-full
      """)
  void aLibpqUrlMeansTheSameToTheDriver(String url, String expected) throws Exception {
    assertThat(parse(url).url()).isEqualTo(expected);
    assertThat(Driver.parseURL(expected, null)).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgresql://ada:hid/den@db/x",
        "postgresql://ada:hid%zz@db/x",
        "postgresql://ada:hid@a,,b/x",
        "postgresql://ada:hid@/x",
        "postgresql://ada:hid@db/x?sslrootcert=system&sslmode=require",
        "postgresql://ada:hid@db/x?target_session_attrs=writer"
      })
  void aMalformedUrlIsRefusedWithoutShowingItsPassword(String url) {
    assertThatThrownBy(() -> parse(url))
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageNotContaining("hid");
  }

  @Test
  void theSchemaSettingMustAgreeWithTheUrl() throws Exception {
    assertThat(parse("postgresql://db/x", "gateway").schema()).contains("gateway");
    assertThatThrownBy(() -> parse("postgresql://db/x?currentSchema=other", "gateway"))
        .hasMessageContaining("signalbox.database.schema");
  }

  private static DatabaseAddress parse(String url) throws InvalidConfigurationException {
    return parse(url, "");
  }

  private static DatabaseAddress parse(String url, String schema)
      throws InvalidConfigurationException {
    return DatabaseAddress.parse(
        new DatabaseSettings(
            url,
            "user",
            "secret",
            Optional.empty(),
            schema,
            10,
            5,
            Duration.ofSeconds(5),
            Duration.ofSeconds(5)));
  }
}

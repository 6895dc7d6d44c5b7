package io.signalbox.boot.cluster;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Lets nodes with any downing provider join each other, because the database decides for all of
 * them. It still sends the provider's name, without which a node of release 0.6 fails.
 */
public final class AnyDowningProviderCheck extends JoinConfigCompatChecker {
  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(List.of("pekko.cluster.downing-provider-class")).toList();
  }

  @Override
  public ConfigValidation check(Config other, Config own) {
    return Valid.getInstance();
  }
}

package io.signalbox.protocol.journal;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Stores the snapshots of one entity type as JSON under a logical name. Pekko instantiates
 * serializers by class, so each entity type has a small subclass. An unreadable snapshot causes a
 * {@link NotSerializableException}.
 */
public abstract class JsonSnapshotSerializer extends SerializerWithStringManifest {
  private final int identifier;
  private final String name;
  private final ObjectMapper mapper;
  private final Class<?> stateType;

  /**
   * The {@code identifier} and {@code name} are stored with every snapshot and must never change.
   */
  protected JsonSnapshotSerializer(
      int identifier, String name, ObjectMapper mapper, Class<?> stateType) {
    this.identifier = identifier;
    this.name = name;
    this.mapper = mapper;
    this.stateType = stateType;
  }

  @Override
  public final int identifier() {
    return identifier;
  }

  @Override
  public final String manifest(Object snapshot) {
    return name;
  }

  @Override
  public final byte[] toBinary(Object snapshot) {
    try {
      return mapper.writeValueAsBytes(snapshot);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public final Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    if (!manifest.equals(name)) {
      throw new NotSerializableException("unknown snapshot name " + manifest);
    }
    try {
      return mapper.readValue(bytes, stateType);
    } catch (IOException e) {
      throw new NotSerializableException("unreadable snapshot " + name + ": " + e.getMessage());
    }
  }
}

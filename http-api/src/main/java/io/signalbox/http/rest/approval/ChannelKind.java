package io.signalbox.http.rest.approval;

import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.approval.NotificationChannel;
import io.signalbox.protocol.support.json.JsonFieldReader;

/** Channels, which notify people of approval requests. */
public record ChannelKind() implements ResourceKind<NotificationChannel> {

  @Override
  public String name() {
    return "channel";
  }

  @Override
  public String path() {
    return "/v1/channels";
  }

  @Override
  public ResourceAccess access() {
    return ResourceAccess.ADMIN_ONLY;
  }

  @Override
  public NotificationChannel parse(String name, JsonFieldReader fields) {
    return ChannelParser.parse(name, fields);
  }
}

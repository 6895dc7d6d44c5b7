package io.signalbox.agents.session;

import io.signalbox.agents.guard.watch.Watch;
import io.signalbox.agents.hands.RunDoor;
import io.signalbox.agents.model.Model;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.blob.Blobs;

/** The dependencies that all sessions on a node share. */
public record SessionParts(
    SessionSettings settings,
    Model model,
    ModelAccounts accounts,
    RunDoor runs,
    Watch watch,
    Blobs blobs,
    Commons commons) {
  Listening listening() {
    return new Listening(commons, blobs, watch);
  }

  Keeping keeping() {
    return new Keeping(commons, blobs, watch);
  }
}

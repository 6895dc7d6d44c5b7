package io.signalbox.cli.demo;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Stops everything that the demo started, in reverse order, even if the demo is interrupted. */
final class DemoCleanup implements AutoCloseable {
  private final DemoWorkspace workspace;
  private final Deque<Runnable> stopActions = new ArrayDeque<>();
  private final Thread shutdownHook = Thread.ofPlatform().name("end").unstarted(this::cleanUp);
  private boolean keep;

  DemoCleanup(DemoWorkspace workspace) {
    this.workspace = workspace;
    Runtime.getRuntime().addShutdownHook(shutdownHook);
  }

  synchronized <T> T add(T resource, Consumer<T> stopAction) {
    stopActions.push(() -> stopAction.accept(resource));
    return resource;
  }

  /** Keeps the demo directory so that the user can inspect it. */
  synchronized void keepDirectory() {
    keep = true;
  }

  private synchronized void cleanUp() {
    while (!stopActions.isEmpty()) {
      stopActions.pop().run();
    }
    if (!keep) {
      keep = true;
      workspace.delete();
    }
  }

  @Override
  public void close() {
    cleanUp();
    if (!shutdownHook.isAlive()) {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
  }
}

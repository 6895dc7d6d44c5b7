package io.signalbox.testing;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotation;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import com.typesafe.config.ConfigValueFactory;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.annotation.Testable;

/**
 * Enforces {@link Timeout} and JUnit's default timeout, multiplied by the factor of {@link
 * TestTime}. A test that hangs fails with a thread dump, and the remaining tests still run.
 */
public final class ScaledTimeoutInterceptor implements InvocationInterceptor {
  static {
    // JUnit loads this class before any test reads Pekko's settings.
    System.setProperty("pekko.actor.testkit.typed.timefactor", String.valueOf(TestTime.FACTOR));
  }

  @Override
  public void interceptBeforeAllMethod(
      Invocation<@Nullable Void> call,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    limit(call, method.getExecutable(), context);
  }

  @Override
  public void interceptBeforeEachMethod(
      Invocation<@Nullable Void> call,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    limit(call, method.getExecutable(), context);
  }

  @Override
  public void interceptTestMethod(
      Invocation<@Nullable Void> call,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    limit(call, method.getExecutable(), context);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<@Nullable Void> call,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    limit(call, method.getExecutable(), context);
  }

  @Override
  public <T extends @Nullable Object> T interceptTestFactoryMethod(
      Invocation<T> call, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    return limit(call, method.getExecutable(), context);
  }

  @Override
  public void interceptAfterEachMethod(
      Invocation<@Nullable Void> call,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    limit(call, method.getExecutable(), context);
  }

  @Override
  public void interceptAfterAllMethod(
      Invocation<@Nullable Void> call,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    limit(call, method.getExecutable(), context);
  }

  private static <T extends @Nullable Object> T limit(
      Invocation<T> call, Method method, ExtensionContext context) throws Throwable {
    Optional<Timeout> declared = findAnnotation(method, Timeout.class);
    if (declared.isEmpty() && isAnnotated(method, Testable.class)) {
      declared = findAnnotation(context.getTestClass(), Timeout.class);
    }
    Duration timeout =
        TestTime.scale(
            declared
                .map(it -> Duration.of(it.value(), it.unit().toChronoUnit()))
                .orElseGet(() -> defaultTimeout(context)));
    if (declared.filter(it -> it.threadMode() == Timeout.ThreadMode.SEPARATE_THREAD).isPresent()) {
      return Assertions.<T>assertTimeoutPreemptively(timeout, call::proceed);
    }
    try (var _ = new Alarm(method.getName(), timeout)) {
      return call.proceed();
    }
  }

  private static Duration defaultTimeout(ExtensionContext context) {
    String value =
        context.getConfigurationParameter("junit.jupiter.execution.timeout.default").orElse("5m");
    return ConfigValueFactory.fromAnyRef(value).atKey("timeout").getDuration("timeout");
  }

  /** Interrupts the thread that created it when the time is up, and then fails on closing. */
  private static final class Alarm implements AutoCloseable {
    private static final ScheduledExecutorService CLOCK =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("test-timeouts").daemon().factory());

    private final Thread thread = Thread.currentThread();
    private final String message;
    private boolean isClosed;
    private boolean hasRung;

    Alarm(String method, Duration timeout) {
      message =
          "%s timed out after %d ms. On a slow machine, raise SIGNALBOX_TEST_TIME_FACTOR."
              .formatted(method, timeout.toMillis());
      var _ = CLOCK.schedule(this::ring, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private synchronized void ring() {
      if (isClosed) {
        return;
      }
      hasRung = true;
      StringBuilder dump = new StringBuilder(message);
      Thread.getAllStackTraces()
          .forEach(
              (it, frames) -> {
                dump.append("\n\n").append(it);
                Stream.of(frames).forEach(frame -> dump.append("\n\tat ").append(frame));
              });
      System.err.println(dump);
      thread.interrupt();
    }

    @Override
    public synchronized void close() throws TimeoutException {
      isClosed = true;
      if (hasRung) {
        Thread.interrupted();
        throw new TimeoutException(message);
      }
    }
  }
}

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Puts Error Prone and NullAway on the class path of Maven's JVM, which Maven has no option for.
 *
 * <p>The compiler creates a class loader for its plugins in every compilation. It would therefore
 * load the linters twice for each module, and the JVM would optimize them again each time. That
 * loader asks the JVM's class path first, where the manifest of this agent adds the linters' jars.
 */
@NullMarked
public final class LinterAgent {
  private LinterAgent() {}

  /** Does nothing, because only the manifest matters. */
  public static void premain(@Nullable String options) {}
}

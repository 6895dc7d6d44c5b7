/** The architecture rules. Each rule is also run on a fixture that violates it. */
@NullMarked
package io.signalbox.architecture;

import org.jspecify.annotations.NullMarked;

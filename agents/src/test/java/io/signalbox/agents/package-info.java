/** Tests of the module's entry point. */
@NullMarked
package io.signalbox.agents;

import org.jspecify.annotations.NullMarked;

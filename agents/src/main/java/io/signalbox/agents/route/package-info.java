/** Routes of models: which is asked when, and what is left alone for a while. */
@NullMarked
package io.signalbox.agents.route;

import org.jspecify.annotations.NullMarked;

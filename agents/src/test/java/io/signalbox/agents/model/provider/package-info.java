/** Tests of models. */
@NullMarked
package io.signalbox.agents.model.provider;

import org.jspecify.annotations.NullMarked;

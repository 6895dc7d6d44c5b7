/** Model providers: one interface, the formats of several providers, and a scripted stub. */
@NullMarked
package io.signalbox.agents.model.provider;

import org.jspecify.annotations.NullMarked;

/** Tests of provider descriptors and their authentication. */
@NullMarked
package io.signalbox.agents.model.provider.descriptor;

import org.jspecify.annotations.NullMarked;

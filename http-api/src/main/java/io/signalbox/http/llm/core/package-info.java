/** The parts of the model endpoints that do not depend on a provider's wire format. */
@NullMarked
package io.signalbox.http.llm.core;

import org.jspecify.annotations.NullMarked;
